package other

deny contains "no" if input.kind == "Pod"
