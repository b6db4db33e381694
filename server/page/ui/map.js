// map.js - the notes on a map, and what the sources have at a place
//
// The world repeats to the east and west. Each shape is drawn once, in the copy of the world that is nearest to the
// middle of the view, so what lies on both sides of 180° is seen side by side.

import { loadBasemap, themeColor } from "./basemap.js";
import { widthOf, wrap } from "./box.js";
import { $ } from "./dom.js";

const ZOOM_MAX = 17;
const FIT_ZOOM_MAX = 14;
const LONE_POINT_ZOOM = 7;
const CLICK_REACH_PX = 6;
const SCALE_PX_MAX = 90;
const DOT_BELOW_PX = 10;
const CROWD = 300; // from so many shapes on, points are smaller
const WHOLE_MAP_DEGREES = 359.9999;
const LABEL_CHARACTERS_MAX = 200;
const LABEL_MARGIN_PX = 8;

const clamp = (value, least, most) => Math.max(least, Math.min(value, most));
const toLatLngs = (coordinates, shift) => (typeof coordinates[0] === "number"
    ? L.latLng(coordinates[1], coordinates[0] + shift) : coordinates.map(inner => toLatLngs(inner, shift)));

// As for the server (notes/place.h), an edge goes the short way unless it spans the map, so longitudes may pass 180.
function unwrap(path) {
    let shift = 0;
    return path.map(([x, y], i) => {
        const width = i && x - path[i - 1][0];
        if (Math.abs(width) > 180 && Math.abs(width) < WHOLE_MAP_DEGREES)
            shift -= 360 * Math.sign(width);
        return [x + shift, y];
    });
}

// A ring that goes around the Earth holds the nearer pole. Holes move into the outer ring's copy of the world.
function unwrapRings(rings) {
    const [outer, ...holes] = rings.filter(ring => ring.length).map(unwrap);
    const middle = L.latLngBounds(toLatLngs(outer, 0)).getCenter(), [first] = outer[0], [last] = outer.at(-1);
    const cap = Math.abs(last - first) > 180 ? [last, first].map(x => [x, middle.lat < 0 ? -90 : 90]) : [];
    return [[...outer, ...cap], ...holes.map(hole => {
        const shift = 360 * Math.round((middle.lng - hole[0][0]) / 360);
        return hole.map(([x, y]) => [x + shift, y]);
    })];
}

// The points, lines and polygons that a GeoJSON geometry consists of.
function partsOf({ type, coordinates, geometries }) {
    if (type === "GeometryCollection")
        return geometries.flatMap(partsOf);
    if (type.startsWith("Multi"))
        return coordinates.flatMap(part => partsOf({ type: type.slice("Multi".length), coordinates: part }));
    if (!coordinates.flat().length)
        return [];
    const prepare = { Point: point => point, LineString: unwrap, Polygon: unwrapRings }[type];
    return [{ type, coordinates: prepare(coordinates) }];
}

// The narrowest bounds around these: they leave out the widest stretch of longitudes in which there is nothing.
function enclose(allBounds) {
    const sorted = [...allBounds].sort((a, b) => a.getWest() - b.getWest());
    const whole = sorted.reduce((sum, bounds) => sum.extend(bounds), L.latLngBounds([]));
    let west = whole.getWest(), east = whole.getEast(), reached = west;
    for (const bounds of sorted) {
        if (reached + 360 - bounds.getWest() < east - west)
            [west, east] = [bounds.getWest(), reached + 360];
        reached = Math.max(reached, bounds.getEast());
    }
    return L.latLngBounds([whole.getSouth(), west], [whole.getNorth(), east]);
}

// A point, line or polygon on the map. One that would be too small to see is drawn as a dot.
class Shape {
    #part;
    #options;
    #shift = 0;
    #look;
    layer = null;

    // The options are those of Leaflet's paths, and onClick.
    constructor(part, options) {
        this.#part = part;
        this.#options = options;
        this.bounds = L.latLngBounds([toLatLngs(part.coordinates, 0)].flat(2));
        this.size = this.bounds.getEast() - this.bounds.getWest() + this.bounds.getNorth() - this.bounds.getSouth();
    }

    get isDot() {
        return this.layer instanceof L.CircleMarker;
    }

    get shownBounds() {
        return this.isDot ? L.latLngBounds([this.layer.getLatLng()]) : this.layer.getBounds();
    }

    // For its label: the corner that is nearest to the middle of its upper edge.
    get top() {
        const middle = L.latLng(this.shownBounds.getNorth(), this.shownBounds.getCenter().lng);
        const corners = this.isDot ? [middle] : this.layer.getLatLngs().flat();
        return corners.reduce((best, corner) => (corner.distanceTo(middle) < best.distanceTo(middle) ? corner : best));
    }

    // Does nothing unless the view or the look asks for a change.
    draw(map, middleLongitude, look) {
        const center = this.bounds.getCenter(), shift = 360 * Math.round((middleLongitude - center.lng) / 360);
        const isDot = !this.size || this.#diagonalPx(map) < DOT_BELOW_PX;
        if (this.layer && shift === this.#shift && isDot === this.isDot && look === this.#look)
            return;
        this.layer?.remove();
        const { type, coordinates } = this.#part, { color, halo, radius, weight, fillOpacity, dashArray } = look;
        const options = { ...this.#options, color, weight, fillColor: color, fillOpacity, dashArray };
        this.layer = isDot
            ? L.circleMarker([center.lat, center.lng + shift],
                             { ...options, color: halo, weight: radius / 4, fillOpacity: 1, radius, dashArray: null })
            : (type === "Polygon" ? L.polygon : L.polyline)(toLatLngs(coordinates, shift),
                                                            { ...options, className: "shape" });
        if (options.onClick)
            this.layer.on("click", options.onClick);
        this.layer.addTo(map);
        this.#shift = shift;
        this.#look = look;
    }

    #diagonalPx(map) {
        return map.project(this.bounds.getNorthEast()).distanceTo(map.project(this.bounds.getSouthWest()));
    }
}

const shapesOf = (place, options) => (place ? partsOf(place) : []).map(part => new Shape(part, options));
const erase = shapes => shapes.forEach(shape => shape.layer?.remove());

function readLooks() {
    const plain = { color: themeColor("mark"), halo: themeColor("surface"), radius: 6, weight: 2, fillOpacity: 0.16 };
    return {
        plain,
        crowded: { ...plain, radius: 3.5, weight: 1.5 },
        marked: { ...plain, color: themeColor("mark-selected"), radius: 8, weight: 3.5, fillOpacity: 0.35 },
        backdrop: { ...plain, color: themeColor("edge"), radius: 2, weight: 1, fillOpacity: 0.1 },
        feature: { ...plain, color: themeColor("text"), radius: 4, weight: 2, fillOpacity: 0 },
        measured: { ...plain, color: themeColor("text"), radius: 0, weight: 1, fillOpacity: 0, dashArray: "3 4" },
    };
}

export class NoteMap {
    #map;
    #basemap = null;
    #looks = readLooks();
    #shapes = new Map(); // of each note
    #marks = []; // over the selected note or the new one's place, with a renderer of their own: the rest is not redrawn
    #markOptions = { renderer: L.svg({ pane: "markerPane" }), interactive: false };
    #sourceShapes = { backdrop: [], feature: [], measured: [] }; // by their look
    #backdropOptions = { renderer: L.canvas({ pane: "backdrop", padding: 0.3 }), interactive: false };
    #overlay = null;
    #labelText = "";
    #label = L.tooltip({ direction: "top", offset: [0, -8], opacity: 1 });
    #on;

    // `on` has click([longitude, latitude], note or null), enter(the view's middle) and move().
    constructor(on) {
        const isAnimated = !matchMedia("(prefers-reduced-motion)").matches;
        this.#on = on;
        this.#map = L.map("map", {
            attributionControl: false, // Leaflet's controls are made of HTML strings, which the page's policy forbids
            zoomControl: false,
            renderer: L.canvas({ tolerance: CLICK_REACH_PX, padding: 0.3 }),
            maxZoom: ZOOM_MAX,
            maxBounds: [[-89, -36000], [89, 36000]],
            maxBoundsViscosity: 1,
            zoomAnimation: isAnimated,
            fadeAnimation: false,
            inertia: isAnimated,
        });
        this.#map.createPane("backdrop").style.zIndex = 300; // between the tiles and the notes
        this.#map.on("keypress", ({ originalEvent }) => {
            const { lng, lat } = this.#map.getCenter();
            if (originalEvent.key === "Enter")
                on.enter([wrap(lng), lat]);
        });
        this.#map.on("keyup mousedown", ({ type }) => $("map").classList.toggle("steered", type === "keyup"));
        this.#map.on("moveend", () => this.#settle());
        this.#map.on("click", ({ latlng }) => on.click([wrap(latlng.lng), latlng.lat], null));
        this.#map.setView([25, 10], Math.max(0, Math.ceil(Math.log2(this.#map.getSize().x / 256) - 0.5)));
        $("zoom-in").addEventListener("click", () => this.#map.zoomIn());
        $("zoom-out").addEventListener("click", () => this.#map.zoomOut());
        $("fit").addEventListener("click", () => this.fit());
        matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
            this.#looks = readLooks();
            this.#basemap?.redraw();
            this.#draw();
        });
        loadBasemap().then(layer => {
            this.#basemap = layer.addTo(this.#map);
            $("outlines-credit").hidden = !layer.hasOutlines;
        });
    }

    // The view as the server takes it: across 180°, west is greater than east.
    get bbox() {
        const view = this.#map.getBounds(), isWhole = view.getEast() - view.getWest() >= 360;
        // The projection ends at 85°; what lies beyond is drawn on its edge.
        const latitude = value => (Math.abs(value) > 85 ? 90 * Math.sign(value) : value);
        return [isWhole ? -180 : wrap(view.getWest()), latitude(view.getSouth()),
                isWhole ? 180 : wrap(view.getEast()), latitude(view.getNorth())].map(value => +value.toFixed(6));
    }

    // How far a click may be from what it means.
    get clickReachM() {
        return CLICK_REACH_PX * this.#metersPerPx();
    }

    // After its panel has changed in size. What is shown stays where it is, but for this position, which stays in view.
    resize(position) {
        this.#map.invalidateSize({ pan: false });
        if (position)
            this.#map.panInside([position[1], this.#nearest(position[0])],
                                { padding: this.#map.getSize().multiplyBy(0.3), animate: false });
    }

    show(notes) {
        const before = this.#shapes;
        const make = note => shapesOf(note.place, {
            bubblingMouseEvents: false,
            onClick: ({ latlng }) => this.#on.click([wrap(latlng.lng), latlng.lat], note),
        });
        this.#shapes = new Map(notes.map(note => [note, before.get(note) ?? make(note)]));
        before.forEach((shapes, note) => this.#shapes.has(note) || erase(shapes));
        this.#draw();
    }

    // Shows the whole of this note, or of all.
    fit(note) {
        const shapes = note ? this.#shapes.get(note) : [...this.#shapes.values()].flat();
        if (!shapes.length)
            return;
        const bounds = enclose(shapes.map(shape => shape.bounds));
        const isPoint = bounds.getNorthEast().equals(bounds.getSouthWest());
        const closer = note ? Math.min(this.#map.getZoom() + 3, FIT_ZOOM_MAX) : 0;
        this.#fitBounds(bounds, isPoint ? Math.max(LONE_POINT_ZOOM, closer) : FIT_ZOOM_MAX);
    }

    // Marks a GeoJSON geometry, or nothing, and writes the text above it.
    mark(place, text = "") {
        erase(this.#marks);
        this.#marks = shapesOf(place, this.#markOptions);
        this.#labelText = text.slice(0, LABEL_CHARACTERS_MAX);
        this.#drawMarks();
    }

    // Moves the view only if nothing of what is marked is in it.
    revealMark() {
        if (this.#marks.length && !this.#marks.some(shape => this.#map.getBounds().intersects(shape.shownBounds)))
            this.#map.panTo(this.#marks[0].shownBounds.getCenter(), { animate: false });
    }

    // GeoJSON geometries, to lie faintly below the notes.
    showBackdrop(geometries) {
        this.#replace("backdrop", geometries, this.#backdropOptions);
    }

    // The position that is looked at, the geometries of the features there, and maybe the one that is measured;
    // or nothing.
    outline(place) {
        const { position, geometries, measured } = place ?? {}, point = { type: "Point", coordinates: position };
        this.#replace("measured", [measured], this.#markOptions);
        this.#replace("feature", place ? [...geometries, point] : [], this.#markOptions);
    }

    // Shows what is measured, or else all of the outline.
    fitOutline() {
        const { measured, feature } = this.#sourceShapes;
        this.#fitBounds(enclose((measured.length ? measured : feature).map(shape => shape.bounds)), ZOOM_MAX);
    }

    fitBox(box) {
        this.#fitBounds(this.#boundsOf(box), FIT_ZOOM_MAX);
    }

    // Lays a canvas, or nothing, over a box.
    overlay(canvas, box) {
        this.#overlay?.layer.remove();
        const options = { pane: "backdrop", zIndex: 200 }; // above that pane's shapes
        this.#overlay = canvas && { box, layer: L.svgOverlay(canvas, this.#boundsOf(box), options) };
        this.#overlay?.layer.addTo(this.#map);
    }

    #fitBounds(bounds, maxZoom) {
        this.#map.fitBounds(bounds, { maxZoom, padding: this.#map.getSize().multiplyBy(0.1), animate: false });
    }

    // The same meridian in the copy of the world that is in view.
    #nearest(longitude) {
        const middle = this.#map.getCenter().lng;
        return middle + wrap(longitude - middle);
    }

    #boundsOf(box) {
        const west = this.#nearest(box[0] + widthOf(box) / 2) - widthOf(box) / 2;
        return L.latLngBounds([box[1], west], [box[3], west + widthOf(box)]);
    }

    #replace(look, geometries, options) {
        erase(this.#sourceShapes[look]);
        this.#sourceShapes[look] = geometries.flatMap(geometry => shapesOf(geometry, options));
        this.#drawSources();
    }

    #drawSources() {
        const { lng } = this.#map.getCenter();
        for (const [look, shapes] of Object.entries(this.#sourceShapes))
            shapes.forEach(shape => shape.draw(this.#map, lng, this.#looks[look]));
        this.#overlay?.layer.setBounds(this.#boundsOf(this.#overlay.box));
    }

    // Larger shapes lie below smaller ones, which could not be clicked otherwise.
    #draw() {
        const shapes = [...this.#shapes.values()].flat(), { lng } = this.#map.getCenter();
        shapes.forEach(shape => shape.draw(this.#map, lng, this.#looks[shapes.length < CROWD ? "plain" : "crowded"]));
        for (const { layer } of shapes.filter(shape => !shape.isDot).sort((a, b) => a.size - b.size))
            layer.bringToBack();
        this.#drawSources();
        this.#drawMarks();
    }

    #drawMarks() {
        this.#marks.forEach(shape => shape.draw(this.#map, this.#map.getCenter().lng, this.#looks.marked));
        if (this.#marks.length && this.#labelText)
            this.#drawLabel(this.#marks[0].top);
        else
            this.#label.remove();
    }

    // Leaflet would read a string as HTML, so it gets an element.
    #drawLabel(position) {
        const text = Object.assign(document.createElement("div"), { className: "note-text", dir: "auto" });
        text.textContent = this.#labelText;
        const element = this.#label.setContent(text).setLatLng(position).addTo(this.#map).getElement();
        const { x } = this.#map.latLngToContainerPoint(position), half = element.offsetWidth / 2;
        const inView = clamp(x, half + LABEL_MARGIN_PX, this.#map.getSize().x - half - LABEL_MARGIN_PX);
        const most = Math.max(0, half - 2 * LABEL_MARGIN_PX);
        element.style.setProperty("--nudge", `${clamp(inView - x, -most, most)}px`);
    }

    #metersPerPx() {
        const middle = this.#map.getSize().y / 2, at = x => this.#map.containerPointToLatLng([x, middle]);
        return at(0).distanceTo(at(1));
    }

    #drawScale() {
        const metersPerPx = this.#metersPerPx(), most = metersPerPx * SCALE_PX_MAX;
        const power = 10 ** Math.floor(Math.log10(most));
        const meters = power * [5, 2, 1].find(factor => factor * power <= most);
        $("scale").textContent = meters < 1000 ? `${meters} m` : `${(meters / 1000).toLocaleString()} km`;
        $("scale").style.width = `${meters / metersPerPx}px`;
    }

    #settle() {
        this.#draw();
        this.#drawScale();
        this.#on.move();
    }
}
