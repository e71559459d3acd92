# SPDX-License-Identifier: BSD-2-Clause
# Fits the manifests to one node with a single processor and slow system calls.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: jsl
resources:
  - ../../deploy/kubernetes
images:
  - {name: jsl, newName: localhost/jsl, newTag: test}
replicas:
  - {name: jsl-worker, count: 1}
configMapGenerator:
  # The heap limit exceeds a worker's memory on purpose, so that a job can exhaust its pod.
  - name: jsl
    behavior: merge
    literals: ["rest.conf=runner { memory-mb = 2048 }"]
patches:
  - target: {kind: StatefulSet}
    patch: |
      - {op: remove, path: /spec/template/spec/affinity}
  - target: {kind: StatefulSet|Deployment}
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: {requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 1Gi}}
      - {op: add, path: /spec/template/spec/containers/0/startupProbe/periodSeconds, value: 15}
      - {op: add, path: /spec/template/spec/containers/0/startupProbe/timeoutSeconds, value: 60}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/periodSeconds, value: 30}
      - {op: add, path: /spec/template/spec/containers/0/readinessProbe/timeoutSeconds, value: 60}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/periodSeconds, value: 180}
      - {op: add, path: /spec/template/spec/containers/0/livenessProbe/timeoutSeconds, value: 60}
