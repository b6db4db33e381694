# The program, and the way to it
EXTRA_DIST += %D%/stage.py

# The guard, and rasters

# Catalogues
EXTRA_DIST += %D%/catalogue.py

# Vector sources

# Models
EXTRA_DIST += %D%/endpoint.py

# Vectors for notes

# The page

# Deployments
