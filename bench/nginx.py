# SPDX-License-Identifier: BSD-2-Clause
"""nginx as a reverse proxy, which is what a user would run instead of the gateway."""

from fixture import wait_for
from fixture.proxies import find_program
from functions_systems import Server

PORT = 29610
CONF = """daemon off; master_process off; pid pid; events {}
http {
    access_log off; client_max_body_size 0;
    client_body_temp_path tmp; proxy_temp_path tmp;
    fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    proxy_http_version 1.1; keepalive_requests 1000000;
    upstream application { server 127.0.0.1:%d; keepalive 64; keepalive_requests 1000000; }
    server {
        listen 127.0.0.1:%d;
        location /fn/app/ { proxy_pass http://application/; %s }
    }
}
"""
# Without the empty header Connection, nginx would open a connection for each request.
FOR_REQUESTS = """proxy_set_header Connection ""; proxy_set_header Host $http_host;
proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Proto $scheme;"""
# The default buffers of 4 and 16 KB would make nginx slower.
FOR_STREAMS = """proxy_buffering off; proxy_request_buffering off;
client_body_buffer_size 64k; proxy_buffer_size 64k; proxy_buffers 4 64k;
proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection;"""


def start_in_front_of(server: Server, directives: str, page: str) -> Server:
    """Serves the server below /fn/app, and waits for the page. Both share one lab, so the CPU
    time of the result includes the server's, and closing it stops both."""
    nginx = Server(PORT, server.lab)
    (nginx.dir / "conf").write_text(CONF % (server.port, PORT, directives))
    nginx.lab.start("nginx", [find_program("nginx"), "-e", "stderr", "-p", nginx.dir, "-c", "conf"])
    wait_for("nginx", lambda: nginx.try_send("GET", f"/fn/app{page}").status == 200)
    return nginx
