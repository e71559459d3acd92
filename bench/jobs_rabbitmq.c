/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * RabbitMQ's client for bench/jobs.py, which compiles this file where the library is
 * installed:
 *
 *	jobs_rabbitmq PORT SIZE WINDOW COUNT SECONDS
 *
 * It publishes persistent messages to a quorum queue with three members, on one channel
 * to the queue's leader. A message counts when the broker confirms it.
 */

#include <amqp.h>
#include <amqp_tcp_socket.h>

#include "dispatch.h"

enum { CHANNEL = 1 };

static struct dispatch run;
static amqp_bytes_t body;
static bool *confirmed; /* by the number of the message, which is its tag - 1 */

static amqp_connection_state_t open_queue(int port)
{
	amqp_connection_state_t c = amqp_new_connection();
	amqp_table_entry_t type = {
		.key = amqp_cstring_bytes("x-queue-type"),
		.value = {.kind = AMQP_FIELD_KIND_UTF8,
			  .value.bytes = amqp_cstring_bytes("quorum")},
	};
	amqp_rpc_reply_t login;

	if (amqp_socket_open(amqp_tcp_socket_new(c), "127.0.0.1", port) != 0)
		dispatch_die("rabbitmq: cannot connect");
	login = amqp_login(c, "/", 0, AMQP_DEFAULT_FRAME_SIZE, 0, AMQP_SASL_METHOD_PLAIN,
			   "guest", "guest");
	if (login.reply_type != AMQP_RESPONSE_NORMAL ||
	    amqp_channel_open(c, CHANNEL) == NULL ||
	    amqp_queue_declare(c, CHANNEL, amqp_cstring_bytes("jobs"), 0, 1, 0, 0,
			       (amqp_table_t){1, &type}) == NULL ||
	    amqp_confirm_select(c, CHANNEL) == NULL)
		dispatch_die("rabbitmq: cannot open the queue");
	return c;
}

static void publish(amqp_connection_state_t c)
{
	amqp_basic_properties_t persistent = {._flags = AMQP_BASIC_DELIVERY_MODE_FLAG,
					      .delivery_mode = AMQP_DELIVERY_PERSISTENT};
	size_t i;

	while (dispatch_next(&run, &i))
		if (amqp_basic_publish(c, CHANNEL, amqp_empty_bytes,
				       amqp_cstring_bytes("jobs"), 1, 0, &persistent,
				       body) != 0)
			dispatch_die("rabbitmq: cannot publish");
}

static void read_confirm(amqp_connection_state_t c)
{
	static size_t oldest; /* all messages before it are confirmed */
	const amqp_basic_ack_t *ack;
	amqp_method_t method;

	if (amqp_simple_wait_method(c, CHANNEL, AMQP_BASIC_ACK_METHOD, &method) != 0)
		dispatch_die("rabbitmq: a message was not confirmed");
	ack = method.decoded;
	for (size_t i = ack->multiple ? oldest : ack->delivery_tag - 1;
	     i < ack->delivery_tag; i++) {
		if (!confirmed[i])
			(void)dispatch_result(&run, i);
		confirmed[i] = true;
	}
	while (confirmed[oldest])
		oldest++;
	amqp_maybe_release_buffers(c);
}

int main(int argc, char **argv)
{
	amqp_connection_state_t c;

	if (argc != 6)
		dispatch_die("usage: jobs_rabbitmq PORT " DISPATCH_ARGS);
	dispatch_init(&run, argv + 2);
	body = (amqp_bytes_t){run.size, calloc(1, run.size + 1)};
	confirmed = calloc(run.total + 1, sizeof(*confirmed));
	if (body.bytes == NULL || confirmed == NULL)
		dispatch_die("out of memory");
	c = open_queue((int)strtol(argv[1], NULL, 10));
	while (!run.over) {
		publish(c);
		read_confirm(c);
	}
	dispatch_rest();
}
