# SPDX-License-Identifier: BSD-2-Clause
# Turns the workers into a StatefulSet in which each worker has a claim for the volumes of
# functions. The cluster follows a claim to its next pod, whatever the address of that pod is.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Deployment, name: jsl-worker}
    options: {allowKindChange: true}
    patch: |
      - op: replace
        path: /kind
        value: StatefulSet
      - op: remove
        path: /spec/strategy
      - op: add
        path: /spec/serviceName
        value: jsl-worker
      - op: add
        path: /spec/podManagementPolicy
        value: Parallel
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: volumes, mountPath: /var/lib/jsl/volumes}
      - op: add
        path: /spec/volumeClaimTemplates
        value:
          - metadata: {name: volumes}
            spec:
              accessModes: [ReadWriteOnce]
              resources:
                requests: {storage: 50Gi}
