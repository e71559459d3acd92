# Real voters on disks that fail, fill up, rot and lose power.
