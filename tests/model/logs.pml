/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Logs of up to three entries, for the models of the journal. A log is a number with 5 bits
 * for each entry, the first one lowest. An entry has its epoch in 3 bits, and above it a tag
 * whose meaning depends on the model.
 */
#define W	       5
#define ENT(l, i)      (((l) >> (W * (i))) & 31)
#define EPOCH_OF(l, i) (ENT(l, i) & 7)
#define PRE(l, n)      ((l) & ((1 << (W * (n))) - 1)) /* its first n entries */
#define LEN(l)	       (((l) > 0) + ((l) >= 32) + ((l) >= 1024))
#define LAST(l)	       ((l) >= 1024 -> EPOCH_OF(l, 2) : ((l) >= 32 -> EPOCH_OF(l, 1) : (l) & 7))
#define WITH(l, entry) ((l) | ((entry) << (W * LEN(l))))
#define DIFFER(a, b, i) (ENT(a, i) == 0 || ENT(a, i) != ENT(b, i))
/* How many entries two logs have in common. */
#define MATCH(a, b)                                                                  \
	(DIFFER(a, b, 0) -> 0 : (DIFFER(a, b, 1) -> 1 : (DIFFER(a, b, 2) -> 2 : 3)))
/* True if log a has the better position: by the epoch of the last entry, then by length. */
#define AHEAD(a, b)    (LAST(a) > LAST(b) || (LAST(a) == LAST(b) && LEN(a) > LEN(b)))

/* A mask has a bit for each of three voters. */
#define BIT(v)	       (1 << (v))
#define IN(m, v)       (((m) >> (v)) & 1)
#define COUNT(m)       (IN(m, 0) + IN(m, 1) + IN(m, 2))
