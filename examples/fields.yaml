# The Memories Server with a map of parcels and the satellites of Sentinel-2: what happened here, whose is it, and how green was it?
# docs/server/use-case.md goes through it. Nothing is fetched before a client asks.
#
#   memories deploy fields.yaml --name fields
#   eval "$(memories env fields)"
topology: standalone
provider: local
config:
  defaults: "1.2"
  server:
    sources:
      - name: parcels
        kind: vector
        path: fields/parcels.geojson
        description: Our parcels, with their owners and crops
      - name: sentinel-2
        kind: stac
        preset: sentinel-2
        url: https://earth-search.aws.element84.com/v1
        collection: sentinel-2-c1-l2a
        assets_from: ["https://e84-earth-search-sentinel-data.s3.us-west-2.amazonaws.com/"]
