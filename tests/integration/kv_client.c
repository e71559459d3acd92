/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A client of examples/kv.c that uses one key as the register of sim/linear.h, for
 * kv_linearizable.sh. `linear_node DIRECTORY` checks the history.
 *
 *	kv_client DIRECTORY PORT reads|writes
 *
 * It connects to PORT on loopback, also after a restart of the server. A client that
 * writes also reads, and alternates between put and cas.
 */

#include <arpa/inet.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>

#include "base/clock.h"
#include "linear_history.h"

enum { PAUSE_US = 4000, SECONDS_MAX = 1800 };
enum { VALUE_BYTES = 16 << 10 }; /* so that a paused node soon needs a copy */

static struct history *history;
static uint64_t version; /* the newest that this client has seen */
static char line[VALUE_BYTES + 100];

static FILE *connect_to(uint16_t port)
{
	struct sockaddr_in addr = {.sin_family = AF_INET,
				   .sin_port = htons(port),
				   .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (connect(fd, (struct sockaddr *)&addr, sizeof(addr)) == 0)
		return fdopen(fd, "r");
	close(fd);
	return NULL;
}

/* Returns false if the connection has ended. */
static bool exchange(FILE *server, int len)
{
	return write(fileno(server), line, (size_t)len) == len &&
	       fgets(line, sizeof(line), server) != NULL && strchr(line, '\n') != NULL;
}

static enum linear_outcome read_response(struct linear_op *op, bool compares)
{
	uint64_t expected = version, value = 0;

	if (sscanf(line, "ok %" SCNu64 " %" SCNu64, &version, &value) >= 1) {
		op->seen = op->writes ? (struct linear_state){version - 1, LINEAR_UNSEEN}
				      : (struct linear_state){version, value};
		if (!compares || version == expected + 1)
			return LINEAR_DONE;
	} else if (sscanf(line, "conflict %" SCNu64, &version) == 1) {
		if (compares && version != expected)
			return LINEAR_FAILED;
	} else if (strncmp(line, "error ", 6) == 0) {
		return LINEAR_FAILED;
	} else if (strcmp(line, "unknown\n") == 0) {
		return LINEAR_UNKNOWN;
	}
	printf("wrong response after version %" PRIu64 ": %.40s\n", expected, line);
	exit(EXIT_FAILURE);
}

static bool operate(FILE *server, bool writes)
{
	uint64_t value = __atomic_add_fetch(&history->n, 1, __ATOMIC_RELAXED);
	struct linear_op *op = &history->ops[value - 1];
	bool compares = writes && random() % 2 == 0;
	int len = compares ? sprintf(line, "cas key %" PRIu64, version)
			   : sprintf(line, "%s key", writes ? "put" : "get");

	if (writes)
		len += sprintf(line + len, " %-*" PRIu64, VALUE_BYTES, value);
	line[len++] = '\n';
	*op = (struct linear_op){.writes = writes, .begin = jsl_now_us()};
	if (!exchange(server, len))
		return false;
	op->end = jsl_now_us();
	__atomic_store_n(&op->outcome, read_response(op, compares), __ATOMIC_RELEASE);
	return true;
}

int main(int argc, char **argv)
{
	FILE *server = NULL;

	if (argc != 4)
		return fprintf(stderr, "usage: kv_client DIRECTORY PORT reads|writes\n"),
		       2;
	if (chdir(argv[1]) < 0)
		return perror(argv[1]), 1;
	history = history_map();
	signal(SIGPIPE, SIG_IGN);
	alarm(SECONDS_MAX);
	srandom((unsigned)getpid());
	while (__atomic_load_n(&history->n, __ATOMIC_RELAXED) < OPS_MAX - 1000) {
		usleep(PAUSE_US);
		if (server == NULL) {
			server = connect_to((uint16_t)strtoul(argv[2], NULL, 10));
		} else if (!operate(server, argv[3][0] == 'w' && random() % 4 != 0)) {
			fclose(server);
			server = NULL;
		}
	}
	if (server != NULL)
		fclose(server);
	return puts("the history is full"), 1;
}
