apiVersion: v1
kind: ConfigMap
metadata: {name: odd}
data: {control: "a\x7f\x85b", document: "\n a\n---\nb ", "on": "yes"}
