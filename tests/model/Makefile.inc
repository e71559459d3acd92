# Spin models of the election and the journal, complete and with one rule removed. `make model` prints the table.
# make check-long runs them if spin is installed.
long_tests += %D%/model.sh
EXTRA_DIST += %D%/model.sh %D%/admit.pml %D%/damage.pml %D%/history.pml %D%/journal.pml \
	%D%/lease.pml %D%/logs.pml %D%/loss.pml %D%/promise.pml %D%/stretch.pml \
	%D%/successors.pml %D%/voters.pml %D%/voters5.pml
