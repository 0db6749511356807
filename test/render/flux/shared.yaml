replicas: 2
colour: blue
