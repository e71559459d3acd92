# The cores of stored files: a voter's keeper and the leader's registrar, without I/O.
# They are a part of the store's library.
files_sources = \
	%D%/bounds.c %D%/bounds.h \
	%D%/census.c \
	%D%/health.h \
	%D%/keeper.c %D%/keeper.h %D%/keeper_int.h \
	%D%/keeper_leader.c \
	%D%/keeper_room.c \
	%D%/keeper_scan.c \
	%D%/keeper_work.c \
	%D%/registrar.c %D%/registrar.h
