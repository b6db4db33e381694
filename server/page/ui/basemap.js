// basemap.js - paints the map's tiles from what outlines.py has made, so that no tile server learns the places
//
// Positions are in Web Mercator, as parts of the world's width: from 0 to 1, to the east and to the south.

const TILE_PX = 256;
const LATITUDE_MAX = 85.0511287798; // where the projection's world is square
const STEPS_PER_DEGREE = 100;
const LABEL = { font: "11px Inter, system-ui, sans-serif", gapPx: 5, cellPx: 16, marginPx: 14 };
const RIVERS_FROM_ZOOM = 4;
const GRID_FROM_ZOOM = 10; // where the outlines alone no longer show that the map moves
const GRID_PX = 64;

export function themeColor(name) {
    return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

function project(longitude, latitude) {
    const radians = Math.max(-LATITUDE_MAX, Math.min(latitude, LATITUDE_MAX)) * Math.PI / 180;
    return L.point(0.5 + longitude / 360, 0.5 - Math.atanh(Math.sin(radians)) / (2 * Math.PI));
}

function decodeNumbers(text) {
    const numbers = [];
    for (let i = 0, bits = 0, shift = 0; i < text.length; i++) {
        const chunk = text.charCodeAt(i) - 63;
        bits |= (chunk & 31) << shift;
        shift += 5;
        if (chunk < 32) {
            numbers.push(bits & 1 ? ~(bits >> 1) : bits >> 1);
            bits = shift = 0;
        }
    }
    return numbers;
}

function decodeLine(text) {
    const steps = decodeNumbers(text), points = [];
    for (let i = 0, latitude = 0, longitude = 0; i < steps.length; i += 2) {
        latitude += steps[i];
        longitude += steps[i + 1];
        points.push(project(longitude / STEPS_PER_DEGREE, latitude / STEPS_PER_DEGREE));
    }
    return { points, bounds: L.bounds(points) };
}

// Makes a path of the lines that meet the tile, without the points that lie within a pixel of the one before.
function trace(context, lines, { x, y, z }) {
    const tiles = 2 ** z, area = L.bounds([x / tiles, y / tiles], [(x + 1) / tiles, (y + 1) / tiles]);
    context.beginPath();
    for (const { points } of lines.filter(line => line.bounds.intersects(area))) {
        let lastX = Infinity, lastY = Infinity;
        for (const point of points) {
            const left = (point.x * tiles - x) * TILE_PX, top = (point.y * tiles - y) * TILE_PX;
            if (Math.abs(left - lastX) + Math.abs(top - lastY) < 1)
                continue;
            context[point === points[0] ? "moveTo" : "lineTo"](left, top);
            lastX = left;
            lastY = top;
        }
    }
}

function paintLines(context, lines, tile, style) {
    Object.assign(context, { lineJoin: "round" }, style);
    trace(context, lines, tile);
    context.stroke();
}

// The names that have room at this zoom. They are chosen for the whole world, so that neighbouring tiles agree.
function placeLabels(context, towns, zoom) {
    const taken = new Set(), labels = [], cell = px => Math.floor(px / LABEL.cellPx);
    for (const { name, point } of towns.filter(town => town.rank <= 1.5 * (zoom - 2.5))) {
        const { x, y } = point.multiplyBy(TILE_PX * 2 ** zoom), width = LABEL.gapPx + context.measureText(name).width;
        const cells = [];
        for (let column = cell(x - LABEL.marginPx); column <= cell(x + width + LABEL.marginPx); column++)
            for (let row = cell(y - LABEL.marginPx); row <= cell(y + LABEL.marginPx); row++)
                cells.push(`${column},${row}`);
        if (cells.some(key => taken.has(key)))
            continue;
        cells.forEach(key => taken.add(key));
        labels.push({ name, x, y, width });
    }
    return labels;
}

function paintLabels(context, labels, { x, y, z }) {
    const worldPx = TILE_PX * 2 ** z;
    context.textBaseline = "middle";
    for (const label of labels) {
        const top = label.y - y * TILE_PX, offset = label.x - x * TILE_PX;
        const left = offset > worldPx / 2 ? offset - worldPx : offset; // a name may reach across 180°
        if (left < -label.width || left > TILE_PX + LABEL.gapPx || top < -LABEL.cellPx || top > TILE_PX + LABEL.cellPx)
            continue;
        context.fillRect(left - 1, top - 1, 2, 2);
        context.fillText(label.name, left + LABEL.gapPx, top);
    }
}

function paintGrid(context) {
    for (let px = 0; px < TILE_PX; px += GRID_PX) {
        context.fillRect(px, 0, 1, TILE_PX);
        context.fillRect(0, px, TILE_PX, 1);
    }
}

function paintTile(world, tile) {
    const canvas = document.createElement("canvas"), context = canvas.getContext("2d");
    const density = Math.ceil(devicePixelRatio);
    canvas.width = canvas.height = TILE_PX * density;
    context.scale(density, density);
    context.fillStyle = themeColor("land");
    trace(context, world.land, tile);
    context.fill("evenodd");
    if (tile.z >= RIVERS_FROM_ZOOM)
        paintLines(context, world.rivers, tile, { strokeStyle: themeColor("river"), lineWidth: tile.z / 4 });
    paintLines(context, world.borders, tile, { strokeStyle: themeColor("border"), lineWidth: tile.z < 4 ? 0.6 : 1 });
    context.fillStyle = themeColor("grid");
    if (tile.z >= GRID_FROM_ZOOM || !world.land.length)
        paintGrid(context);
    context.fillStyle = themeColor("town");
    context.font = LABEL.font;
    paintLabels(context, world.labels[tile.z] ??= placeLabels(context, world.towns, tile.z), tile);
    return canvas;
}

// A server that was built without outlines sends no JSON. The notes then lie on a plain grid.
async function loadOutlines() {
    try {
        return await (await fetch("/ui/outlines.json")).json();
    } catch {
        return { land: [], borders: [], rivers: [], towns: [] };
    }
}

// Returns a layer of Leaflet; its hasOutlines tells whether it shows Natural Earth's data.
export async function loadBasemap() {
    const { land, borders, rivers, towns } = await loadOutlines();
    const world = {
        land: land.map(decodeLine),
        borders: borders.map(decodeLine),
        rivers: rivers.map(decodeLine),
        towns: towns.map(([name, longitude, latitude, rank]) => ({ name, rank, point: project(longitude, latitude) })),
        labels: [], // by zoom
    };
    return Object.assign(L.gridLayer(), { createTile: tile => paintTile(world, tile), hasOutlines: land.length > 0 });
}
