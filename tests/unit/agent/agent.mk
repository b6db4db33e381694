# The schedule

# Repairs

# Upkeep

# Backups

# Notices

# The page and metrics
