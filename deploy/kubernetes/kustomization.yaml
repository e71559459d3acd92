# SPDX-License-Identifier: BSD-2-Clause
# The Kustomize base; doc/operations/kubernetes.md shows an overlay for it. It differs from
# jsl.yaml in two ways:
#  - It has no Secret, so applying it never overwrites your cluster secret and admin token.
#  - The names of its ConfigMaps end in a hash of their content, so changed settings roll out.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: jsl
resources:
  - jsl.yaml
configMapGenerator:
  - name: jsl
    literals: [rest.conf=]
  - name: jsl-gateway
    literals: [gateway.conf=]
patches:
  # The generated ConfigMaps do not match, because they get their namespace after the patches.
  - target: {kind: Secret|ConfigMap, namespace: jsl}
    patch: |
      $patch: delete
      kind: any
      metadata: {name: any}
