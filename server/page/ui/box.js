// box.js - boxes as the server takes them: [west, south, east, north]. Across 180°, west is greater than east.

const METERS_PER_DEGREE = 111320;

export const wrap = longitude => longitude - 360 * Math.round(longitude / 360);
export const widthOf = ([west, , east]) => (east < west ? east + 360 - west : east - west);

const shrinkingAt = latitude => Math.max(Math.cos(latitude * Math.PI / 180), 0.001);

// It reaches so far to each side.
export function boxAround([longitude, latitude], meters) {
    const up = meters / METERS_PER_DEGREE, across = Math.min(up / shrinkingAt(latitude), 90);
    const south = Math.max(latitude - up, -90), north = Math.min(latitude + up, 90);
    return [wrap(longitude - across), south, wrap(longitude + across), north].map(degrees => +degrees.toFixed(6));
}

// Those of a GeoJSON geometry's polygons.
export function ringsOf(geometry) {
    const { type, coordinates, geometries } = geometry ?? {};
    return type === "Polygon" ? coordinates : type === "MultiPolygon" ? coordinates.flat()
        : geometries?.flatMap(ringsOf) ?? [];
}

// The middle of the first point, line or polygon of a GeoJSON geometry. That of a line is one of its positions.
export function middleOf({ type, coordinates, geometries }) {
    if (type === "GeometryCollection" || type.startsWith("Multi"))
        return middleOf(geometries?.[0] ?? { type: type.slice("Multi".length), coordinates: coordinates[0] });
    if (type !== "Polygon")
        return (type === "Point" ? coordinates : coordinates[coordinates.length >> 1]).slice(0, 2);
    const [west, south, east, north] = boxOfAreas({ type, coordinates });
    return east - west > 180 ? coordinates[0][0].slice(0, 2) : [(west + east) / 2, (south + north) / 2];
}

// Around a geometry's polygons; null if it has none.
export function boxOfAreas(geometry) {
    const positions = ringsOf(geometry).flat();
    const extreme = (pick, axis) => positions.map(position => position[axis]).reduce((a, b) => pick(a, b));
    return positions.length ? [extreme(Math.min, 0), extreme(Math.min, 1), extreme(Math.max, 0), extreme(Math.max, 1)]
        : null;
}

// [width, height]
export function metersOf(box) {
    const [, south, , north] = box;
    return [widthOf(box) * shrinkingAt((south + north) / 2), north - south].map(side => side * METERS_PER_DEGREE);
}

export function polygonOf([west, south, east, north]) {
    const ring = [[west, south], [east, south], [east, north], [west, north], [west, south]];
    return { type: "Polygon", coordinates: [ring] };
}

export function boxHolds(outer, inner) {
    const inset = (inner[0] - outer[0] + 360) % 360;
    return outer[1] <= inner[1] && inner[3] <= outer[3] && inset + widthOf(inner) <= widthOf(outer);
}
