# The program, and the way to it

# The guard, and rasters

# Catalogues
EXTRA_DIST += %D%/catalogue.py

# Vector sources

# Models

# Vectors for notes

# The page

# Deployments
