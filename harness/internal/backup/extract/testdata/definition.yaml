# The versions share their subresources and columns, and differ in their schemas. etcd has the two cases in different forms.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: orders.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Order, plural: orders}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: [{name: Number, type: integer, jsonPath: .spec.number}]
      selectableFields: [{jsonPath: .spec.number}]
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {number: {type: integer}, price: {type: number}}}
            status: {type: object, properties: {state: {type: string}}}
    - name: v1beta1
      served: true
      storage: false
      subresources: {status: {}}
      additionalPrinterColumns: [{name: Number, type: integer, jsonPath: .spec.number}]
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
