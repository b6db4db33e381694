// map.js - the notes on a map
//
// The world repeats to the east and west. Each shape is drawn once, in the copy of the world that is nearest to the
// middle of the view, so what lies on both sides of 180° is seen side by side.

import { loadBasemap, themeColor } from "./basemap.js";

const $ = id => document.getElementById(id);

const ZOOM_MAX = 17;
const FIT_ZOOM_MAX = 14;
const LONE_POINT_ZOOM = 7;
const SCALE_PX_MAX = 90;
const CROWD = 300; // from so many shapes on, points are smaller
const LABEL_CHARACTERS_MAX = 200;

const wrap = longitude => longitude - 360 * Math.round(longitude / 360);
const toLatLngs = (coordinates, shift) => (typeof coordinates[0] === "number"
    ? L.latLng(coordinates[1], coordinates[0] + shift) : coordinates.map(inner => toLatLngs(inner, shift)));

// The points, lines and polygons that a GeoJSON geometry consists of.
function partsOf({ type, coordinates, geometries }) {
    if (type === "GeometryCollection")
        return geometries.flatMap(partsOf);
    return type.startsWith("Multi") ? coordinates.map(part => ({ type: type.slice("Multi".length), coordinates: part }))
                                    : [{ type, coordinates }];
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

class Shape {
    #shift = 0;

    constructor(note, { type, coordinates }) {
        const latLngs = toLatLngs(coordinates, 0);
        this.note = note;
        this.type = type;
        this.coordinates = coordinates;
        this.layer = { Point: L.circleMarker, LineString: L.polyline, Polygon: L.polygon }[type](latLngs);
        this.bounds = L.latLngBounds([latLngs].flat(2));
    }

    // Larger shapes lie below smaller ones, which could not be clicked otherwise.
    get size() {
        return this.bounds.getEast() - this.bounds.getWest() + this.bounds.getNorth() - this.bounds.getSouth();
    }

    get shownBounds() {
        return this.type === "Point" ? L.latLngBounds([this.layer.getLatLng()]) : this.layer.getBounds();
    }

    moveNear(longitude) {
        const shift = 360 * Math.round((longitude - this.bounds.getCenter().lng) / 360);
        if (shift !== this.#shift)
            this.layer[this.type === "Point" ? "setLatLng" : "setLatLngs"](toLatLngs(this.coordinates, shift));
        this.#shift = shift;
    }

    paint({ color, halo, radius, weight }) {
        this.layer.setStyle(this.type === "Point"
            ? { color: halo, weight: radius / 4, fillColor: color, fillOpacity: 1, radius }
            : { color, weight, fillColor: color, fillOpacity: 0.16 });
    }
}

export class NoteMap {
    #map;
    #basemap = null;
    #shapes = [];
    #selected = [];
    #draft = null;
    #label = L.tooltip({ direction: "top", offset: [0, -8], opacity: 1 });
    #on;

    // `on` has click([longitude, latitude], note or null) and move().
    constructor(on) {
        const isAnimated = !matchMedia("(prefers-reduced-motion)").matches;
        this.#on = on;
        this.#map = L.map("map", {
            attributionControl: false, // Leaflet's controls are made of HTML strings, which the page's policy forbids
            zoomControl: false,
            renderer: L.canvas({ tolerance: 6, padding: 0.3 }),
            maxZoom: ZOOM_MAX,
            maxBounds: [[-89, -36000], [89, 36000]],
            maxBoundsViscosity: 1,
            zoomAnimation: isAnimated,
            fadeAnimation: false,
            inertia: isAnimated,
        });
        this.#map.on("moveend", () => this.#settle());
        this.#map.on("click", event => this.#click(event, null));
        this.#map.setView([25, 10], Math.max(0, Math.ceil(Math.log2(this.#map.getSize().x / 256) - 0.5)));
        $("zoom-in").addEventListener("click", () => this.#map.zoomIn());
        $("zoom-out").addEventListener("click", () => this.#map.zoomOut());
        $("fit").addEventListener("click", () => this.fit());
        matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
            this.#basemap?.redraw();
            this.#paint();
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

    show(notes) {
        this.select(null);
        this.#shapes.forEach(shape => shape.layer.remove());
        this.#shapes = notes.flatMap(note => (note.place ? partsOf(note.place) : [])
            .filter(part => part.coordinates.length).map(part => new Shape(note, part)));
        this.#shapes.sort((a, b) => b.size - a.size);
        this.#paint();
        for (const shape of this.#shapes) {
            shape.moveNear(this.#map.getCenter().lng);
            shape.layer.on("click", event => this.#click(event, shape.note)).addTo(this.#map);
        }
    }

    // Shows the whole of this note, or of all.
    fit(note) {
        const shapes = this.#shapes.filter(shape => !note || shape.note === note);
        if (!shapes.length)
            return;
        const bounds = enclose(shapes.map(shape => shape.bounds));
        const isPoint = bounds.getNorthEast().equals(bounds.getSouthWest());
        const closer = note ? Math.min(this.#map.getZoom() + 3, FIT_ZOOM_MAX) : 0;
        const maxZoom = isPoint ? Math.max(LONE_POINT_ZOOM, closer) : FIT_ZOOM_MAX;
        this.#map.fitBounds(bounds, { maxZoom, padding: this.#map.getSize().multiplyBy(0.1), animate: false });
    }

    select(note) {
        const before = this.#selected;
        this.#selected = this.#shapes.filter(shape => shape.note === note);
        this.#paint([...before, ...this.#selected]);
        this.#selected.filter(shape => shape.type === "Point").forEach(shape => shape.layer.bringToFront());
        this.#placeLabel();
    }

    // Moves the view only if nothing of the selected note is in it.
    revealSelected() {
        this.#reveal(this.#selected);
    }

    // Marks the place of a note that is being written; null for none.
    setDraft(coordinates) {
        this.#draft?.layer.remove();
        this.#draft = coordinates && new Shape(null, { type: "Point", coordinates });
        if (!this.#draft)
            return;
        this.#draft.moveNear(this.#map.getCenter().lng);
        this.#paint([this.#draft]);
        this.#draft.layer.addTo(this.#map);
        this.#reveal([this.#draft]);
    }

    #reveal(shapes) {
        if (shapes.length && !shapes.some(shape => this.#map.getBounds().intersects(shape.shownBounds)))
            this.#map.panTo(shapes[0].shownBounds.getCenter(), { animate: false });
    }

    #paint(shapes = [...this.#shapes, this.#draft].filter(Boolean)) {
        const halo = themeColor("surface"), selected = new Set([...this.#selected, this.#draft]);
        const plain = { color: themeColor("mark"), halo, radius: this.#shapes.length < CROWD ? 6 : 3.5, weight: 2 };
        const marked = { color: themeColor("mark-selected"), halo, radius: 8, weight: 3.5 };
        shapes.forEach(shape => shape.paint(selected.has(shape) ? marked : plain));
    }

    // Leaflet would read a string as HTML, so it gets an element.
    #placeLabel() {
        const [shape] = this.#selected;
        if (!shape) {
            this.#label.remove();
            return;
        }
        const text = Object.assign(document.createElement("div"), { className: "note-text", dir: "auto" });
        text.textContent = shape.note.text.slice(0, LABEL_CHARACTERS_MAX);
        const points = shape.type === "Point" ? [shape.layer.getLatLng()] : shape.layer.getLatLngs().flat();
        const highest = points.reduce((best, point) => (point.lat > best.lat ? point : best));
        this.#label.setContent(text).setLatLng(highest).addTo(this.#map);
    }

    #click(event, note) {
        L.DomEvent.stopPropagation(event);
        this.#on.click([wrap(event.latlng.lng), event.latlng.lat], note);
    }

    #drawScale() {
        const middle = this.#map.getSize().y / 2, at = x => this.#map.containerPointToLatLng([x, middle]);
        const metersPerPx = at(0).distanceTo(at(1)), most = metersPerPx * SCALE_PX_MAX;
        const power = 10 ** Math.floor(Math.log10(most));
        const meters = power * [5, 2, 1].find(factor => factor * power <= most);
        $("scale").textContent = meters < 1000 ? `${meters} m` : `${(meters / 1000).toLocaleString()} km`;
        $("scale").style.width = `${meters / metersPerPx}px`;
    }

    #settle() {
        const { lng } = this.#map.getCenter();
        this.#shapes.forEach(shape => shape.moveNear(lng));
        this.#draft?.moveNear(lng);
        this.#placeLabel();
        this.#drawScale();
        this.#on.move();
    }
}
