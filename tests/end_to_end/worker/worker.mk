# The program, and the way to it

# The guard, and rasters

# Catalogues

# Vector sources

# Models

# Vectors for notes

# The page

# Deployments
