# The recipes of doc/operations/written-list.md, backups.md and recovery.md, followed literally, and
# upgrades. To run some scenarios alone: make recipes SCENARIOS='backups.restore-*'.
# SCENARIOS=--list names them all.
EXTRA_DIST += %D%/earlier.md %D%/stored

run_scenarios = set -f; $(test_env) python3 -B $(srcdir)/%D%/recipes.py
recipes: all
	@$(run_scenarios) $(SCENARIOS)
keep-stored: all
	@$(run_scenarios) upgrades.keep
