switch: on
