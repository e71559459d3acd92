/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_MODEL_MESSAGE_H
#define JSL_FUNCTIONS_MODEL_MESSAGE_H

/*
 * The requests of a gateway to a worker, and their replies (W1). The first byte of a
 * request is its kind. A call and its answer have a fixed binary head, because every warm
 * call passes through them. Decoding allocates nothing: the result points into the bytes.
 * A head states its own length, so that a later version can add fields at its end.
 */

#include <stdbool.h>

#include <jsl/blob.h>
#include <jsl/instance.h>
#include <jsl/job.h>

#define JSL_MESSAGE_BYTES_MAX (64u << 20) /* of an encoded call or answer */

/** The first byte of a request. A worker gives an empty reply to an unknown kind. */
enum jsl_message_kind {
	JSL_MESSAGE_CALL = 1, /* the reply is an answer */
	JSL_MESSAGE_PING,     /* the worker gives an empty reply at once */
	JSL_MESSAGE_LOGS,     /* protobuf follows, and the reply is protobuf */
	JSL_MESSAGE_COUNTS,   /* likewise; enum jsl_transfer_kind has the next values */
	JSL_MESSAGE_INSTANCES = 16, /* these two are protobuf too */
	JSL_MESSAGE_THREADS,
	JSL_MESSAGE_PROBE,   /* the reply is an answer without a result */
	JSL_MESSAGE_NOTE,    /* protobuf follows, and the reply is empty */
	JSL_MESSAGE_SERVICE, /* to a gateway: a ServiceRequest of functions.proto */
	JSL_MESSAGE_VOLUME,  /* a VolumeRequest follows, and the reply is a VolumeReply */
	JSL_MESSAGE_COMMAND, /* likewise, with a CommandRequest and a CommandReply */
	JSL_MESSAGE_CAPTURE, /* likewise, with a CaptureRequest and a CaptureReply */
	JSL_MESSAGE_ACCESS,  /* AccessLines follow, and the reply is empty */
	JSL_MESSAGE_CHALLENGE, /* between gateways; see challenge_fetch.h */
	JSL_MESSAGE_INPUT, /* a CommandInput follows, and the reply is a CommandReply */
	JSL_MESSAGE_CLASS_LIST, /* between workers: a name follows, and the reply is that
				   list */
};

/** The fields of a call that the router sets each time that it sends the call. */
struct jsl_message_terms {
	/*
	 * The most instances of the version on this worker (W2). 0: the worker only
	 * serves until a worker with a part is ready.
	 */
	uint32_t part;
	/* The call may wait this long for a place. Then the answer is FULL. */
	uint32_t queue_wait_ms;
	/*
	 * After this time the worker refuses a waiting call with NO_ROOM or BUSY, so that
	 * the router can try another worker. It keeps a call that will get a place in an
	 * instance that is starting. 0: the call waits for all of queue_wait_ms.
	 */
	uint32_t patience_ms;
	/* Without a healthy instance, the worker refuses the call with NOT_READY. */
	bool ready_only;
	/* A function makes the call, and its instance waits for the answer (W8). */
	bool nested;
};

struct jsl_message_call {
	uint64_t number;   /* of the version in the store (W4) */
	uint64_t revision; /* of the version in the gateway's catalog */
	uint64_t rollout;  /* likewise */
	struct jsl_message_terms terms;
	/*
	 * A request_id of NULL arrives as "". The stream follows the request instead of
	 * being encoded, and the worker chooses stream_idle_ms.
	 */
	struct jsl_call call;
};

/**
 * Asks a worker with JSL_FEATURE_RELEASES for its instances of a version. The answer is
 * ANSWERED, or REFUSED if the worker cannot start the wanted instances.
 */
struct jsl_message_probe {
	uint64_t number, rollout;
	uint32_t wanted; /* the worker starts instances until it has this many */
	uint32_t part;	 /* as in a call; ignored if wanted is 0 */
};

enum jsl_answer_kind {
	JSL_ANSWER_ANSWERED = 1, /* the handler answered: code, headers and body */
	JSL_ANSWER_FAILED,  /* the call or the start failed: status, message, detail */
	JSL_ANSWER_TIMEOUT, /* the call ran for too long */
	JSL_ANSWER_FULL,    /* not started: it waited for too long */
	JSL_ANSWER_REFUSED, /* not started: it goes elsewhere (W5) */
	JSL_ANSWER_GONE,    /* not started: the version has been deleted */
	JSL_ANSWER_LOST,    /* the worker was lost. Only the router says this. */
};

/* The status of a FULL answer if the function's volume is full or unusable. */
#define JSL_ANSWER_NO_VOLUME JSL_STATUS_DISK_LIMIT

enum jsl_refusal {
	/* All instances are busy, and the part or the cores allow no further one. */
	JSL_REFUSAL_BUSY = 1,
	/* The memory or the owner's `instances` keeps the worker below its part (W8). */
	JSL_REFUSAL_NO_ROOM,
	/* The worker lacks the version or its code, or its catalog is too old (W1). */
	JSL_REFUSAL_UNKNOWN,
	/* The worker is stopping, is unfit, or lacks the JDK or other resources. */
	JSL_REFUSAL_UNABLE,
	/* The call is ready_only, and the worker has no healthy instance. */
	JSL_REFUSAL_NOT_READY,
	/* The call is a handshake, and all instances have reached max_streams (W20). */
	JSL_REFUSAL_NO_STREAMS,
	/* Likewise, but the worker expects to take the handshake soon. */
	JSL_REFUSAL_STREAMS_SOON,
};

struct jsl_message_answer {
	enum jsl_answer_kind kind;
	enum jsl_refusal refusal; /* REFUSED; else 0 */
	bool cold;		  /* the call waited for the start of its instance */
	bool woken;		  /* the call waited for its instance to wake */
	/* The version's instances on this worker that take calls, start or wake. */
	uint32_t instances;
	uint32_t room;	     /* their free places that no waiting call will take */
	uint32_t ready;	     /* the instances that have finished their start */
	uint32_t healthy;    /* the ready instances whose health check passes */
	uint32_t sleeping;   /* instances from hibernating until they are awake (W26) */
	uint32_t startup_ms; /* the duration of the last start; 0: unknown */
	uint64_t queue_us;   /* the wait for a place, without start_us and wake_us */
	uint64_t start_us;   /* the wait for the start of the instance */
	uint64_t wake_us;    /* the wait for the instance to wake */
	/* V4: the version that took the call in place of the called one; otherwise 0. */
	uint64_t version;
	/*
	 * Its run_us is set for every call that ran. A message or detail of NULL arrives
	 * as "", and `started` does not travel. The gateway checks the code and the text
	 * of the headers (W4). The stream follows the reply instead of being encoded.
	 */
	struct jsl_call_result result;
};

/** The kind of a request, which may be unknown; 0 for an empty request. */
unsigned jsl_message_kind(const struct jsl_blob *request);

/** Encode @call into *@ret_request (given). Returns 0, -EMSGSIZE or -ENOMEM. */
int jsl_message_call_encode(const struct jsl_message_call *call,
			    struct jsl_blob **ret_request);

/** Replace the terms in an encoded call. The caller has its only reference. */
void jsl_message_call_set_terms(struct jsl_blob *request,
				const struct jsl_message_terms *terms);

/**
 * Decode a call. *@ret_call borrows from @request. Its headers are whole pairs of texts.
 *
 * Returns 0 or -EBADMSG.
 */
int jsl_message_call_decode(const struct jsl_blob *request,
			    struct jsl_message_call *ret_call);

/** Returns the encoded @probe (given), or NULL without memory. */
struct jsl_blob *jsl_message_probe_encode(const struct jsl_message_probe *probe);

/** Returns 0 or -EBADMSG. */
int jsl_message_probe_decode(const struct jsl_blob *request,
			     struct jsl_message_probe *ret_probe);

/** Encode @answer into *@ret_reply (given). Returns 0, -EMSGSIZE or -ENOMEM. */
int jsl_message_answer_encode(const struct jsl_message_answer *answer,
			      struct jsl_blob **ret_reply);

/**
 * Decode an answer. *@ret_answer borrows from @reply. Its headers are whole pairs of
 * texts. An unknown reason of a refusal becomes JSL_REFUSAL_UNABLE. All instances of a
 * worker of 0.3 count as ready and healthy.
 *
 * Returns 0 or -EBADMSG.
 */
int jsl_message_answer_decode(const struct jsl_blob *reply,
			      struct jsl_message_answer *ret_answer);

#endif
