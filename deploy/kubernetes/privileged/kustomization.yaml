# SPDX-License-Identifier: BSD-2-Clause
# Makes the workers privileged, for container runtimes without user namespaces for pods.
# Only jsl's own sandbox then separates a program from the host.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: Deployment|StatefulSet, name: jsl-worker}
    patch: |
      - op: remove
        path: /spec/template/spec/hostUsers
      - op: replace
        path: /spec/template/spec/containers/0/securityContext
        value: {privileged: true}
