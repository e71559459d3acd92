# SPDX-License-Identifier: BSD-2-Clause
# Serves the API and the web console at jsl.example.org, and each function at
# NAME.fn.example.net. Add a rule and a certificate for each custom domain. A wildcard covers
# only one label, so the aliases of the function hello need *.hello.fn.example.net.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jsl
  namespace: jsl
  # These are for ingress-nginx, which passes WebSocket without a setting. Give any other
  # controller the equivalent settings.
  annotations:
    # The gateway limits each body itself. Uploads and events are streamed.
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    # The headers of a function's response may have 64 KiB.
    nginx.ingress.kubernetes.io/proxy-buffer-size: 128k
    nginx.ingress.kubernetes.io/proxy-busy-buffers-size: 256k
    # A client may wait 600 s for a job. Raise both for a longer stream_idle_ms.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "660"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "660"
spec:
  ingressClassName: nginx
  tls:
    - hosts: [jsl.example.org, "*.fn.example.net"]
      secretName: jsl-ingress
  rules:
    - host: jsl.example.org
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: jsl, port: {name: http}}
    - host: "*.fn.example.net"
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: {name: jsl, port: {name: http}}
