# The recipes of doc/operations/cluster.md and doc/operations/recovery.md, followed literally, and
# upgrades. To run some scenarios alone: make recipes SCENARIOS='backups.restore-*'.
# SCENARIOS=--list names them all.
recipe_tests = %D%/backups.sh %D%/changes.sh %D%/histories.sh %D%/recovery.sh \
	%D%/upgrades.sh
integration_tests += %D%/quick.sh
long_tests += $(recipe_tests)
EXTRA_DIST += $(recipe_tests) %D%/quick.sh %D%/stored \
	%D%/backups.py \
	%D%/changes.py \
	%D%/handbook.py \
	%D%/histories.py \
	%D%/ledger.py \
	%D%/machines.py \
	%D%/recipes.py \
	%D%/recovery.py \
	%D%/scenario.py \
	%D%/upgrades.py

run_scenarios = set -f; $(test_env) python3 -B $(srcdir)/%D%/recipes.py
recipes: all
	@$(run_scenarios) $(SCENARIOS)
keep-stored: all
	@$(run_scenarios) upgrades.keep
