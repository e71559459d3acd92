# The recipes of the operating guide, followed literally, and upgrades.
