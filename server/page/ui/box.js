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

// The rings, lines and points of a GeoJSON geometry, each as a list of positions.
export function pathsOf(geometry) {
    const { type, coordinates, geometries } = geometry ?? {};
    if (!coordinates?.length)
        return geometries?.flatMap(pathsOf) ?? [];
    if (type.startsWith("Multi"))
        return coordinates.flatMap(part => pathsOf({ type: type.slice("Multi".length), coordinates: part }));
    return type === "Polygon" ? coordinates : [type === "Point" ? [coordinates] : coordinates];
}

// Whether it has polygons alone.
export const isArea = geometry => geometry?.geometries?.every(isArea) ?? /Polygon$/.test(geometry?.type);

// The middle of the first point, line or polygon of a GeoJSON geometry. That of a line is one of its positions.
export function middleOf({ type, coordinates, geometries }) {
    if (type === "GeometryCollection" || type.startsWith("Multi"))
        return middleOf(geometries?.[0] ?? { type: type.slice("Multi".length), coordinates: coordinates[0] });
    if (type !== "Polygon")
        return (type === "Point" ? coordinates : coordinates[coordinates.length >> 1]).slice(0, 2);
    const box = boxOf(coordinates[0]), [west, south, , north] = box;
    return widthOf(box) > 180 ? coordinates[0][0].slice(0, 2) : [wrap(west + widthOf(box) / 2), (south + north) / 2];
}

// Around positions, of which there is at least one. It goes the short way from the first.
export function boxOf(positions) {
    const least = (axis, rank) => positions.map(one => one[axis]).reduce((a, b) => (rank(b) < rank(a) ? b : a));
    const eastward = longitude => wrap(longitude - positions[0][0]);
    return [least(0, eastward), least(1, y => y), least(0, x => -eastward(x)), least(1, y => -y)];
}

// It reaches so far beyond each side.
export function widen([west, south, east, north], meters) {
    return [...boxAround([west, south], meters).slice(0, 2), ...boxAround([east, north], meters).slice(2)];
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
