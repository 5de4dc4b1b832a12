// Draws what the element #data holds. Texts of it become text nodes only, never markup.
"use strict";
(() => {
  // The globals that the linter does not know.
  const { Bokeh, DOMParser, document, getComputedStyle, matchMedia, requestAnimationFrame } = globalThis;
  const content = JSON.parse(document.getElementById("data").textContent);
  const root = document.documentElement;
  const SVG = "http://www.w3.org/2000/svg";

  // Elements

  function make(name, attributes = {}, ...children) {
    const element = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
      if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
      else if (value === true) element.setAttribute(key, "");
      else if (value !== false && value != null) element.setAttribute(key, value);
    }
    element.append(...children);
    return element;
  }

  function draw(name, attributes = {}, ...children) {
    const element = document.createElementNS(SVG, name);
    for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
    element.append(...children);
    return element;
  }

  // Colours: the style sheet has them. What a canvas shows around its series is painted again when the theme changes.

  const painted = [];
  const colour = (name) => getComputedStyle(root).getPropertyValue(`--${name}`).trim();
  const series = (number) => `series-${number % 8}`;
  const siteTone = (number) => `site-${number % 8}`;

  function paint(model, colours) {
    painted.push([model, colours]);
    for (const [property, name] of Object.entries(colours)) model[property] = colour(name);
  }

  function wear(theme) {
    root.dataset.theme = theme;
    for (const [model, colours] of painted)
      for (const [property, name] of Object.entries(colours)) model[property] = colour(name);
    const button = document.getElementById("theme");
    button.textContent = theme === "dark" ? "Light" : "Dark";
    button.hidden = false;
  }

  const prefersDark = matchMedia("(prefers-color-scheme: dark)");
  let chosen = null;
  const theme = () => chosen ?? (prefersDark.matches ? "dark" : "light");
  document.getElementById("theme").addEventListener("click", () => {
    chosen = theme() === "dark" ? "light" : "dark";
    wear(chosen);
  });
  prefersDark.addEventListener("change", () => wear(theme()));
  // Paper is light, and nobody can open there what is closed.
  const charts = [];
  let opened = [];
  addEventListener("beforeprint", () => {
    opened = [...document.querySelectorAll("details:not([open])")];
    for (const details of opened) details.open = true;
    wear("light");
    // A canvas is painted again too late and keeps the width of the screen: pictures take the charts' places.
    for (const [view, place] of charts)
      if (place.offsetWidth) place.after(make("img", { class: "paper", alt: "", src: view.export("png").canvas.toDataURL() }));
  });
  addEventListener("afterprint", () => {
    for (const picture of document.querySelectorAll("img.paper")) picture.remove();
    for (const details of opened) details.open = false;
    wear(theme());
  });
  wear(theme());

  // Words and numbers

  function number(value) {
    if (value == null || Number.isNaN(value)) return "-";
    const digits = Math.abs(value) >= 100 || Number.isInteger(value) ? 0 : Math.abs(value) >= 1 ? 1 : 4;
    return value.toLocaleString("en", { maximumFractionDigits: digits });
  }

  function moment(seconds, precise = false) {
    if (seconds < 1200 || precise) return `${seconds.toLocaleString("en", { maximumFractionDigits: 3 })} s`;
    const minutes = Math.round(seconds / 60);
    const days = Math.floor(minutes / 1440);
    const clock = [Math.floor(minutes / 60) % 24, minutes % 60].map((part) => String(part).padStart(2, "0")).join(":");
    return days ? `day ${days}, ${clock} h` : `${clock} h`;
  }

  const UNITS = [["days", 86400, 4], ["hours", 3600, 3], ["min", 60, 20], ["s", 1, 0]];
  const unitOf = (duration) => UNITS.find(([, size, least]) => duration >= size * least);

  /** The colour, and perhaps the dash, of the series that mean the same in every figure. */
  const LOOKS = new Map(Object.entries({
    offered: ["mark"], throughput: ["succeeded"], goodput: ["goodput"], read: ["read"], update: ["write"], write: ["write"], cost: ["mark"],
    voters: ["voter"], learners: ["learner"], secretaries: ["secretary"], observers: ["observer"],
    starting: ["soft", "dotted"], "catching up": ["soft", true], draining: ["ink", "dotted"],
  }));

  /** Gives a figure the colours and the type of the page. */
  function dress(figure) {
    paint(figure, { background_fill_color: "surface", border_fill_color: "surface" });
    for (const axis of figure.axes) {
      paint(axis, { axis_line_color: "line", major_tick_line_color: "line", major_label_text_color: "soft", axis_label_text_color: "soft" });
      axis.minor_tick_line_color = null;
      axis.axis_label_text_font_style = "normal";
      axis.major_label_text_font_size = "12px";
      axis.axis_label_text_font_size = "12px";
    }
    for (const grid of figure.center) if (grid instanceof Bokeh.Grid) paint(grid, { grid_line_color: "grid" });
  }

  /** Draws each figure of a document in its place; what else the library wants to show is left out. */
  async function embed(page, places) {
    const views = await Bokeh.embed.add_document_standalone(page, document.createElement("div"), places);
    page.roots().forEach((figure, number) => charts.push([views.get(figure), places[number]]));
    return views;
  }

  /** What is shown when something is pointed at. */
  function explanation(title, lines) {
    const box = make("div", { class: "explanation" });
    box.style.cssText =
      "margin:-5px;padding:8px 11px;max-width:380px;background:var(--surface);color:var(--ink);" +
      "font:13px/1.45 system-ui,sans-serif;border:1px solid var(--line)";
    if (title) {
      const head = make("div", {}, title);
      head.style.cssText = "font-weight:600";
      box.append(head);
    }
    for (const line of lines) {
      const [tone, text] = Array.isArray(line) ? line : [null, line];
      const row = make("div");
      if (tone) {
        const mark = make("span", {}, "\u25A0 ");
        mark.style.color = `var(--${tone})`;
        row.append(mark);
      }
      row.append(text);
      box.append(row);
    }
    return box;
  }

  /** One run: its charts over time, and its map. Both show the same moment. */
  class RunView {
    constructor(data, article, isLive = false) {
      this.article = article;
      /** What the reader hid or chose, by the panel and the name of the series. */
      this.hidden = new Set();
      this.chosen = new Map();
      this.take(data);
      this.build();
      this.show(isLive ? data.duration : (data.replay.leaders[0]?.[3] ?? data.start));
    }

    take(data) {
      this.data = data;
      [this.unit, this.second] = unitOf(data.duration - data.start);
      this.marks = data.lanes.flatMap((lane) => lane.marks.map((mark) => ({ lane: lane.kind, mark })));
      this.marks.sort((one, other) => one.mark[0] - other.mark[0]);
    }

    build() {
      this.range = new Bokeh.Range1d({ start: this.inUnit(this.data.start), end: this.inUnit(this.data.duration) });
      this.range.bounds = [this.range.start, this.range.end];
      this.cursor = new Bokeh.Span({ dimension: "height", location: 0, line_width: 2, level: "overlay" });
      paint(this.cursor, { line_color: "accent" });
      this.pointer = new Bokeh.Span({ dimension: "height", line_width: 1, line_dash: "dotted" });
      paint(this.pointer, { line_color: "soft" });
      this.figures = [];
      this.places = [];
      /** What brings the charts up to date with new data of the same shape. */
      this.renewals = [];
      this.timeline();
      const replay = this.article.querySelector(".replay");
      this.map = replay && this.data.replay.sites.length ? new MapView(this, replay) : null;
    }

    /** What charts and map are built for: with other rows, series or sites they are built anew. */
    shape() {
      const { lanes, panels, replay } = this.data;
      const kinds = panels.map(({ name, choices }) => [name, Object.entries(choices).map(([choice, { series }]) => [choice, series.map((one) => one.label)])]);
      return JSON.stringify([this.unit, lanes.map((lane) => lane.name), kinds, replay.sites, [...new Set(replay.lives.map((life) => life[2]))], replay.down.length > 0]);
    }

    /** Takes the data of a run that has gone on. A reader who sees its latest moment goes on with it; others stay where they are. */
    async renew(data, isFinal) {
      const shape = this.shape();
      const before = this.data.duration;
      const [start, end] = [this.range.start * this.second, this.range.end * this.second];
      const isAtEnd = end >= before * (1 - 1e-9);
      const at = this.at >= before ? data.duration : this.at;
      this.take(data);
      if (this.shape() === shape && !isFinal) for (const renewal of this.renewals) renewal();
      else await this.rebuild();
      const [from, to] = !isAtEnd ? [start, end] : start <= 0 ? [0, data.duration] : [start + data.duration - before, data.duration];
      this.range.bounds = [0, this.inUnit(data.duration)];
      this.range.setv({ start: this.inUnit(from), end: this.inUnit(to) });
      this.show(at);
    }

    async rebuild() {
      await this.ready;
      const place = this.article.querySelector(".timeline");
      // The page does not jump while there is nothing.
      place.style.minHeight = `${place.offsetHeight}px`;
      for (const plot of this.places) charts.splice(charts.findIndex((chart) => chart[1] === plot), 1)[0][0].remove();
      this.controls?.remove();
      this.map?.stop();
      for (const filled of [place, this.article.querySelector(".replay")]) filled?.replaceChildren();
      this.build();
      await this.ready;
      place.style.minHeight = "";
    }

    inUnit(seconds) {
      return seconds / this.second;
    }

    // Charts

    timeline() {
      const place = this.article.querySelector(".timeline");
      if (this.data.lanes.length) this.events(place);
      for (const panel of this.data.panels) this.panel(place, panel);
      if (!this.figures.length) {
        place.append(make("p", {}, "The run has no traces over time."));
        return;
      }
      const last = this.figures.at(-1);
      last.xaxis.visible = true;
      last.xaxis.axis_label = `Time since the start of the run (${this.unit})`;
      last.height += 42;
      this.controls = this.buttons();
      place.before(this.controls);
      place.onkeydown = (event) => {
        const act = { "+": () => this.zoom(0.5), "=": () => this.zoom(0.5), "-": () => this.zoom(2), 0: () => this.all(),
          ArrowLeft: () => this.move(-0.25), ArrowRight: () => this.move(0.25) }[event.key];
        if (!act || event.ctrlKey || event.metaKey || event.target !== place) return;
        event.preventDefault();
        act();
      };
      const page = new Bokeh.Document();
      for (const figure of this.figures) page.add_root(figure);
      this.ready = embed(page, this.places).then((views) => {
        this.views = views;
        // Only now is it known how much room names have.
        this.fitNames?.();
      });
    }

    buttons() {
      const button = (text, label, act) => make("button", { type: "button", "aria-label": label, onclick: act }, text);
      return make("div", { class: "controls" },
        button("Zoom in", "Zoom in on the charts", () => this.zoom(0.5)), button("Zoom out", "Zoom out of the charts", () => this.zoom(2)),
        button("\u2190", "Earlier", () => this.move(-0.25)), button("\u2192", "Later", () => this.move(0.25)),
        button("All", "Show the whole run", () => this.all()));
    }

    /** Makes a figure on the time axis that all share. */
    figure(height, options = {}) {
      const figure = Bokeh.Plotting.figure({
        height, sizing_mode: "stretch_width", x_range: this.range, tools: [], toolbar_location: null, min_border_left: 92,
        min_border_right: 16, min_border_top: 4, min_border_bottom: 4, output_backend: "canvas", outline_line_width: 0, ...options,
      });
      const zoom = new Bokeh.BoxZoomTool({ dimensions: "width" });
      const wheel = new Bokeh.WheelZoomTool({ dimensions: "width", modifiers: { ctrl: true } });
      figure.add_tools(zoom, wheel, new Bokeh.CrosshairTool({ overlay: this.pointer, dimensions: "height" }));
      figure.toolbar.active_drag = zoom;
      figure.toolbar.active_scroll = wheel;
      dress(figure);
      figure.xaxis.visible = false;
      figure.add_layout(this.cursor);
      figure.on_event("tap", (event) => this.show(Math.min(Math.max(event.x * this.second, this.data.start), this.data.duration)));
      this.figures.push(figure);
      return figure;
    }

    /** Gives a figure its place on the page, below a caption. */
    settle(place, title, summary, ...more) {
      const plot = make("div", { class: "plot", role: "img", "aria-label": summary });
      place.append(make("figure", {}, make("figcaption", {}, make("strong", {}, title), ...more), plot));
      this.places.push(plot);
    }

    tone(lane, tone) {
      if (lane === "Leader") return siteTone(Math.max(this.data.replay.sites.indexOf(tone), 0));
      return ["Faults", "Outages", "No quorum", "Revocations"].includes(lane) || tone === "revoke" ? "fault" : "mark";
    }

    /** The row of each kind of event. */
    events(place) {
      const lanes = this.data.lanes;
      const figure = this.figure(26 * lanes.length + 10, { y_range: new Bokeh.Range1d({ start: lanes.length, end: 0 }) });
      const axis = figure.yaxes[0];
      axis.ticker = new Bokeh.FixedTicker({ ticks: lanes.map((_, row) => row + 0.5) });
      axis.major_label_overrides = new Map(lanes.map((lane, row) => [row + 0.5, lane.name]));
      figure.ygrid.visible = false;
      const [bars, points] = this.eventMarks().map((columns) => new Bokeh.ColumnDataSource({ data: columns }));
      const hovered = [
        figure.quad({ left: { field: "left" }, right: { field: "right" }, top: { field: "top" }, bottom: { field: "bottom" },
          source: bars, fill_color: { field: "colour" }, line_color: { field: "colour" }, fill_alpha: { field: "alpha" }, line_alpha: { field: "alpha" }, line_width: 1.5 }),
        figure.scatter({ x: { field: "x" }, y: { field: "y" }, marker: { field: "marker" }, source: points, size: 11,
          fill_color: { field: "colour" }, line_color: { field: "colour" }, line_width: 2, fill_alpha: 0.8 }),
      ];
      this.renewals.push(() => ([bars.data, points.data] = this.eventMarks()));
      figure.add_tools(new Bokeh.HoverTool({
        renderers: hovered,
        tooltips: (source, { index }) => explanation("", [[source.data.tone[index], source.data.text[index]]]),
      }));
      this.nameBars(figure);
      const sites = this.data.replay.sites.map((site, place) => key(siteTone(place), site, "block"));
      const led = lanes[0].kind === "Leader" ? [make("span", { class: "legend" }, "leader at ", ...sites)] : [];
      this.settle(place, "Events", `Events over time: ${lanes.map((lane) => `${lane.marks.length} of ${lane.name.toLowerCase()}`).join(", ")}. They are listed as text below.`, ...led);
    }

    /** The columns of the events that went on for a time, and of those that were moments. */
    eventMarks() {
      const bars = { left: [], right: [], top: [], bottom: [], tone: [], text: [], alpha: [] };
      const points = { x: [], y: [], tone: [], text: [], marker: [] };
      this.data.lanes.forEach((lane, row) => {
        for (const [at, until, tone, text, more] of lane.marks) {
          const name = this.tone(lane.kind, tone);
          if (until == null) {
            points.x.push(this.inUnit(at));
            points.y.push(row + 0.5);
            const departs = lane.kind === "Membership" && ["remove", "dismiss"].includes(tone);
            points.marker.push(lane.kind === "Elections" ? "inverted_triangle" : lane.kind === "Revocations" ? "x" : departs ? "square" : "circle");
            points.tone.push(name);
            points.text.push(text);
          } else {
            bars.left.push(this.inUnit(at));
            bars.right.push(this.inUnit(until));
            // Reads and writes that failed at the same time stand one above the other.
            const half = lane.kind === "Outages" && (tone === "read" || tone === "write");
            bars.top.push(row + (half && tone === "write" ? 0.52 : 0.14));
            bars.bottom.push(row + (half && tone === "read" ? 0.48 : 0.86));
            bars.tone.push(name);
            bars.text.push(text);
            // Many events together are the paler, the fewer they are.
            bars.alpha.push(typeof more === "number" ? 0.1 + 0.8 * more : 1);
          }
        }
      });
      for (const columns of [bars, points]) columns.colour = columns.tone.map(colour);
      return [bars, points];
    }

    /** Writes who led, and which faults there were, into the bars that have room for it. */
    nameBars(figure) {
      const source = new Bokeh.ColumnDataSource({ data: { x: [], y: [], text: [] } });
      const names = figure.text({ x: { field: "x" }, y: { field: "y" }, text: { field: "text" }, source, text_font_size: "11px", text_baseline: "middle", x_offset: 5 });
      paint(names.glyph, { text_color: "on-series" });
      const fit = () => {
        const { start, end } = this.range;
        const unit = ((this.places[0]?.clientWidth ?? 900) - 108) / (end - start);
        const data = { x: [], y: [], text: [] };
        this.data.lanes.forEach(({ kind, marks }, row) => {
          if ((kind !== "Leader" && kind !== "Faults") || marks.length > 400) return;
          for (const [at, until, tone, , more] of marks) {
            const name = kind === "Leader" ? more : tone;
            const [from, to] = [Math.max(this.inUnit(at), start), Math.min(this.inUnit(until ?? at), end)];
            if (!name || (to - from) * unit < 7 * name.length + 10) continue;
            data.x.push(from);
            data.y.push(row + 0.5);
            data.text.push(name);
          }
        });
        source.data = data;
      };
      fit();
      this.renewals.push(fit);
      this.fitNames = fit;
      for (const side of ["start", "end"]) this.range.properties[side].change.connect(fit);
    }

    /** A chart of series; where it has several choices, such as sites, one is shown. */
    panel(place, panel) {
      // Prices are about their ups and downs; all else is a quantity, whose axis begins at none of it.
      const range = panel.log || panel.name === "prices" ? {} : { y_range: new Bokeh.DataRange1d({ start: 0 }) };
      const figure = this.figure(150, { y_axis_type: panel.log ? "log" : "linear", ...range });
      const axis = figure.yaxes[0];
      axis.ticker = panel.log ? new Bokeh.FixedTicker({ ticks: powers(panel) }) : new Bokeh.BasicTicker({ desired_num_ticks: 4, min_interval: panel.name === "tolerance" ? 1 : 0 });
      axis.formatter = new Bokeh.BasicTickFormatter({ use_scientific: false });
      const names = Object.keys(panel.choices);
      const chosen = panel.choices[this.chosen.get(panel.name)] ?? panel.choices[names[0]];
      const groups = [...new Set(Object.values(panel.choices).flatMap((choice) => choice.series.map((one) => one.of)))];
      const labels = [...new Set(Object.values(panel.choices).flatMap((choice) => choice.series.map((one) => one.label)))];
      const look = (one) => [LOOKS.get(one.of)?.[0] ?? series(groups.indexOf(one.of)), LOOKS.get(one.of)?.[1] ?? one.dashed];
      const tones = new Map(Object.values(panel.choices).flatMap((choice) => choice.series.map((one) => [one.label, look(one)])));
      const source = new Bokeh.ColumnDataSource({ data: this.columns(panel, chosen, labels) });
      const renderers = labels.map((label, place) => {
        const [tone, dashed] = tones.get(label);
        const options = { source, line_width: dashed ? 1.5 : 2, line_dash: dashed === "dotted" ? [2, 7] : dash(dashed) };
        const renderer = panel.steps
          ? figure.step({ x: { field: "start" }, y: { field: `y${place}` }, mode: "after", ...options })
          : figure.line({ x: { field: "middle" }, y: { field: `y${place}` }, ...options });
        paint(renderer.glyph, { line_color: tone });
        return renderer;
      });
      // Lines break where a value is missing: a value alone between two gaps is a dot.
      if (!panel.steps)
        renderers.slice().forEach((line, place) => {
          const dots = figure.scatter({ x: { field: "middle" }, y: { field: `lone${place}` }, source, size: 4 });
          paint(dots.glyph, { fill_color: tones.get(labels[place])[0], line_color: tones.get(labels[place])[0] });
          line.properties.visible.change.connect(() => (dots.visible = line.visible));
        });
      figure.y_range.renderers = renderers;
      // Of their own source: what is pointed at would else be left out of the lines.
      const windows = new Bokeh.ColumnDataSource({ data: source.data });
      source.properties.data.change.connect(() => (windows.data = source.data));
      const areas = figure.quad({ left: { field: "from" }, right: { field: "to" }, top: 1e12, bottom: panel.log ? 1e-9 : -1, source: windows,
        fill_alpha: 0, line_alpha: 0, hover_fill_alpha: 0.1, hover_line_alpha: 0 });
      paint(areas.hover_glyph, { fill_color: "accent" });
      figure.add_tools(new Bokeh.HoverTool({
        renderers: [areas], mode: "vline", attachment: "horizontal", point_policy: "follow_mouse",
        tooltips: (_, { index }) => this.window(panel, source.data, index, labels, tones, renderers),
      }));
      const legend = make("span", { class: "legend" }, ...labels.map((label, place) => {
        const [tone, dashed] = tones.get(label);
        const name = `${panel.name} ${label}`;
        const show = () => {
          renderers[place].visible = !this.hidden.has(name);
          button.setAttribute("aria-pressed", renderers[place].visible);
        };
        const button = make("button", { type: "button", title: "Show or hide", onclick: () => {
          if (!this.hidden.delete(name)) this.hidden.add(name);
          show();
        } }, swatch(tone, dash(dashed)), label);
        show();
        return button;
      }));
      const more = [legend];
      this.renewals.push(() => {
        const newer = this.data.panels.find((one) => one.name === panel.name);
        source.data = this.columns(newer, newer.choices[this.chosen.get(panel.name) ?? names[0]], labels);
        if (newer.log) axis.ticker.ticks = powers(newer);
      });
      if (names.length > 1) {
        const select = make("select", { onchange: () => {
          this.chosen.set(panel.name, select.value);
          const newest = this.data.panels.find((one) => one.name === panel.name);
          source.data = this.columns(newest, newest.choices[select.value], labels);
        } },
          ...names.map((name) => make("option", { value: name, selected: name === this.chosen.get(panel.name) }, name === "all" ? "all sites" : name)));
        more.push(make("label", {}, "from ", select));
      }
      this.settle(place, panel.unit ? `${panel.title} (${panel.unit})` : panel.title, `${panel.title} over time: ${labels.map((label) => spread(label, chosen.series.find((one) => one.label === label)?.y ?? [])).join("; ")}`, ...more);
    }

    columns(panel, choice, labels) {
      const start = choice.start.map((at) => this.inUnit(at));
      const end = choice.end.map((at) => this.inUnit(at));
      const middle = start.map((at, place) => (at + end[place]) / 2);
      // What is pointed at is the nearest window, also where little of the time was simulated.
      const from = panel.steps ? start : middle.map((at, place) => (place ? (middle[place - 1] + at) / 2 : 0));
      const to = panel.steps ? end : middle.map((at, place) => (place + 1 < middle.length ? (middle[place + 1] + at) / 2 : this.inUnit(this.data.duration)));
      const data = { start, end, middle, from, to };
      labels.forEach((label, place) => {
        const y = (choice.series.find((one) => one.label === label)?.y ?? start.map(() => null)).map((value) => value ?? NaN);
        data[`y${place}`] = y;
        data[`lone${place}`] = y.map((value, at) => (Number.isNaN(y[at - 1] ?? NaN) && Number.isNaN(y[at + 1] ?? NaN) ? value : NaN));
      });
      return data;
    }

    window(panel, data, index, labels, tones, renderers) {
      const [start, end] = [data.start[index] * this.second, data.end[index] * this.second];
      const lines = [];
      labels.forEach((label, place) => {
        if (renderers[place].visible) lines.push([tones.get(label)[0], `${label}: ${number(data[`y${place}`][index])} ${panel.unit}`]);
      });
      const meanwhile = this.marks.filter(({ lane, mark }) => lane !== "Leader" && mark[0] < end && (mark[1] ?? mark[0]) >= start);
      lines.push(...meanwhile.slice(0, 4).map(({ lane, mark }) => [this.tone(lane, mark[2]), mark[3]]));
      if (meanwhile.length > 4) lines.push(`and ${meanwhile.length - 4} more events`);
      return explanation(`${moment(start)} to ${moment(end)}`, lines);
    }

    // What part of the time is seen

    look(start, end) {
      const [first, last] = [this.inUnit(this.data.start), this.inUnit(this.data.duration)];
      const length = Math.min(Math.max(end - start, (last - first) / 1e5), last - first);
      const from = Math.min(Math.max((start + end - length) / 2, first), last - length);
      this.range.setv({ start: from, end: from + length });
    }
    zoom(factor) {
      const { start, end } = this.range;
      const here = this.inUnit(this.at);
      const centre = here >= start && here <= end ? here : (start + end) / 2;
      this.look(centre - (centre - start) * factor, centre + (end - centre) * factor);
    }
    move(share) {
      const { start, end } = this.range;
      this.look(start + share * (end - start), end + share * (end - start));
    }
    all() {
      this.look(this.inUnit(this.data.start), this.inUnit(this.data.duration));
    }

    /** Where a moment and a value of a chart are in the window. */
    whereabouts(chart, seconds, value) {
      const figure = this.figures[chart];
      const view = this.views.get(figure);
      const box = view.canvas_view.el.getBoundingClientRect();
      const [x] = view.frame.x_scale.v_compute([this.inUnit(seconds)]);
      const [y] = view.frame.y_scale.v_compute([value]);
      return [box.left + x, box.top + y];
    }

    /** Shows a moment on the charts and on the map. */
    show(seconds) {
      this.at = seconds;
      this.cursor.location = this.inUnit(seconds);
      this.map?.show(seconds);
    }
    /** Shows a moment and what was around it. */
    visit(seconds) {
      this.show(seconds);
      const here = this.inUnit(seconds);
      const half = Math.min((this.range.end - this.range.start) / 2, this.inUnit(this.data.duration - this.data.start) / 12);
      this.look(here - half, here + half);
    }
  }

  const swatch = (tone, kind) => {
    const mark = make("span", { class: `swatch ${kind}`, "aria-hidden": "true" });
    mark.style[kind === "block" ? "background" : "borderColor"] = `var(--${tone})`;
    return mark;
  };
  /** Where an axis of powers has its numbers: the fewer in each decade, the more decades there are. */
  function powers(panel) {
    const values = Object.values(panel.choices).flatMap((choice) => choice.series.flatMap((one) => one.y)).filter((value) => value > 0);
    const decades = Math.log10(values.reduce((one, other) => Math.max(one, other), 1) / values.reduce((one, other) => Math.min(one, other), 1e9));
    const steps = decades < 1.7 ? [1, 2, 5] : decades < 3 ? [1, 3] : [1];
    return Array.from({ length: 12 }, (_, power) => steps.map((step) => step * 10 ** (power - 3))).flat();
  }

  /** A series is dashed, or not, or names its pattern. */
  const dash = (dashed) => (dashed === true ? "dashed" : dashed || "solid");

  const key = (tone, text, kind = "") => make("span", { class: "key" }, swatch(tone, kind), text);

  function spread(label, values) {
    let [least, most] = [Infinity, -Infinity];
    for (const value of values) if (value != null) [least, most] = [Math.min(least, value), Math.max(most, value)];
    return least > most ? `${label} has no values` : `${label} from ${number(least)} to ${number(most)}`;
  }

  /** A site with more nodes than this shows only its voters, and counts the rest. */
  const MOST_DRAWN = 12;
  /** More nodes that are down are counted, not named. */
  const MOST_NAMED = 5;

  /** The sites, and at any moment who is there, leads, is down or cut off. */
  class MapView {
    constructor(run, place) {
      this.run = run;
      const { width, height, land } = this.data;
      this.svg = draw("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": "Map of the sites; the text below says what it shows" });
      if (land) {
        const [scale, left, top] = land;
        this.svg.append(draw("path", { class: "ground", d: content.land, transform: `translate(${left} ${top}) scale(${scale})` }));
      }
      this.links = draw("g");
      this.nodes = draw("g");
      this.svg.append(this.links, this.nodes);
      this.slider = make("input", { type: "range", min: this.start, max: this.duration, step: "any", value: 0, "aria-label": "Moment of the run",
        oninput: () => { this.stop(); run.show(Number(this.slider.value)); } });
      this.clock = make("output");
      this.button = make("button", { type: "button", class: "play", onclick: () => (this.playing ? this.stop() : this.play()) }, "Play");
      this.speed = make("select", { "aria-label": "How long the replay takes" },
        ...[15, 30, 60, 120].map((length) => make("option", { value: length, selected: length === 30 }, `in ${length} s`)));
      const step = (text, label, way) => make("button", { type: "button", "aria-label": label, onclick: () => this.step(way) }, text);
      this.now = make("p", { class: "now" });
      this.latest = make("p");
      const status = make("div", { class: "status", "aria-live": "polite" }, this.now, this.latest);
      this.status = status;
      place.append(this.svg, make("div", { class: "controls" }, this.button, this.speed, step("Previous event", "Go to the previous event", -1),
        step("Next event", "Go to the next event", 1), this.slider, this.clock), status, this.legend());
      if (this.data.omitted) place.append(make("p", { class: "hint" }, `The map omits the ${number(this.data.omitted)} shortest-lived nodes; the chart of nodes counts all.`));
    }

    get data() {
      return this.run.data.replay;
    }
    get start() {
      return this.run.data.start;
    }
    get duration() {
      return this.run.data.duration;
    }

    legend() {
      const item = (role, state, text) => {
        const picture = draw("svg", { width: 22, height: 22, viewBox: "-11 -11 22 22", "aria-hidden": "true" });
        picture.append(this.node(0, 0, role, state, ""));
        return make("span", { class: "key" }, picture, text);
      };
      const roles = new Set(this.data.lives.map((life) => life[2]));
      const keys = [item("voter", "leads", "leader"), item("voter", "", "voter")];
      for (const role of ["witness", "learner", "secretary", "observer"]) if (roles.has(role)) keys.push(item(role, "", role));
      if (this.data.down.length) keys.push(item("voter", "down", "down or paused"));
      return make("p", { class: "legend hint" }, ...keys);
    }

    node(x, y, role, state, text) {
      const tone = `var(--${["voter", "witness", "learner", "secretary", "observer"].includes(role) ? role : "soft"})`;
      const look = { fill: state === "down" ? "none" : tone, stroke: state === "leads" ? "var(--ink)" : tone, "stroke-width": state === "leads" ? 3 : 2 };
      if (state === "down") look["stroke-dasharray"] = "3 2";
      const size = state === "leads" ? 9 : 7;
      const shape =
        role === "secretary" ? draw("rect", { x: x - size + 1, y: y - size + 1, width: 2 * size - 2, height: 2 * size - 2, ...look })
        : role === "observer" ? draw("path", { d: `M${x} ${y - size}l${size} ${2 * size - 2}h${-2 * size}z`, ...look })
        : role === "witness" ? draw("path", { d: `M${x} ${y - size}l${size} ${size}l${-size} ${size}l${-size} ${-size}z`, ...look })
        : draw("circle", { cx: x, cy: y, r: size, ...look });
      const group = draw("g", { "data-node": text, "data-state": state }, shape);
      if (state === "down") group.append(draw("path", { d: `M${x - 4} ${y - 4}l8 8m0 -8l-8 8`, stroke: "var(--bad)", "stroke-width": 2 }));
      if (text) group.append(draw("title", {}, `${text}: ${state === "leads" ? "leader" : role}${state === "down" ? ", down" : ""}`));
      return group;
    }

    show(at) {
      const { data } = this;
      const ends = at >= this.duration;
      const within = (start, end) => start <= at && (at < end || (ends && end >= this.duration));
      const leaders = data.leaders.filter((reign) => within(reign[3], reign[4]));
      const down = new Map(data.down.filter((one) => within(one[1], one[2])).map((one) => [one[0], one[3]]));
      const cuts = data.cuts.filter((cut) => within(cut[0], cut[1]));
      const here = data.sites.map(() => []);
      for (const life of data.lives) {
        if (life[3] > at) break;
        if (within(life[3], life[4])) here[life[1]].push(life);
      }
      const leads = new Set(leaders.map((reign) => reign[0]));
      const apart = (one, other) => cuts.some((cut) => {
        const side = (site) => cut[2].findIndex((sites) => sites.includes(site));
        return side(one) >= 0 && side(other) >= 0 && side(one) !== side(other);
      });
      this.drawLinks(new Set(leaders.map((reign) => reign[1])), here, apart);
      this.drawSites(here, leads, down);
      this.slider.max = this.duration;
      this.slider.value = at;
      this.clock.textContent = moment(at);
      this.tell(at, leaders, down, cuts);
    }

    drawLinks(from, here, apart) {
      const lines = [];
      const { places } = this.data;
      const drawn = new Set();
      const join = (one, other, is_cut) => {
        const name = one < other ? `${one} ${other}` : `${other} ${one}`;
        if (one === other || drawn.has(name)) return;
        drawn.add(name);
        const [[x1, y1], [x2, y2]] = [places[one], places[other]];
        lines.push(draw("line", { x1, y1, x2, y2, stroke: is_cut ? "var(--bad)" : "var(--accent)", "stroke-width": is_cut ? 3 : 2,
          "stroke-dasharray": is_cut ? "4 8" : "none", "stroke-opacity": is_cut ? 1 : 0.6, "data-link": is_cut ? "cut" : "whole" }));
      };
      here.forEach((_, one) => here.forEach((_, other) => { if (one < other && apart(one, other)) join(one, other, true); }));
      for (const site of from) here.forEach((lives, other) => { if (lives.length) join(site, other, false); });
      this.links.replaceChildren(...lines);
    }

    drawSites(here, leads, down) {
      this.nodes.replaceChildren(...this.data.sites.map((site, place) => {
        const [x, y] = this.data.places[place];
        const group = draw("g", { "data-site": site });
        const lives = here[place];
        const is_crowded = lives.length > MOST_DRAWN;
        const voters = lives.filter((life) => life[2] === "voter");
        const shown = !is_crowded ? lives : voters.length > MOST_DRAWN ? [] : voters;
        const columns = Math.min(Math.max(shown.length, 1), 6);
        const rows = Math.max(Math.ceil(shown.length / 6) + is_crowded, 1);
        const [wide, high] = [Math.max(columns * 22 + 14, is_crowded ? 124 : 40), rows * 24 + 10];
        group.append(draw("rect", { x: x - wide / 2, y: y - high / 2, width: wide, height: high, rx: 10, fill: "var(--surface)", stroke: "var(--line)" }));
        shown.forEach((life, number) => {
          const left = x - (Math.min(shown.length - Math.floor(number / 6) * 6, 6) - 1) * 11;
          group.append(this.node(left + (number % 6) * 22, y - (rows - 1) * 12 + Math.floor(number / 6) * 24, life[2],
            down.has(life[0]) ? "down" : leads.has(life[0]) ? "leads" : "", life[0]));
        });
        if (is_crowded) {
          const failed = lives.filter((life) => down.has(life[0])).length;
          const text = failed ? `${failed} down` : `${lives.length} nodes`;
          group.append(draw("text", { class: failed ? "bad" : "", x, y: y + high / 2 - 12, "text-anchor": "middle" }, text));
        }
        const name = draw("text", { x, y: y + high / 2 + 17, "text-anchor": "middle" }, site.length > 24 ? `${site.slice(0, 23)}\u2026` : site);
        const counts = new Map();
        for (const life of lives) counts.set(life[2], (counts.get(life[2]) ?? 0) + 1);
        if (is_crowded && shown.length) counts.delete("voter");
        const told = [...counts].map(([role, count]) => `${count} ${count === 1 ? role : { secretary: "secretaries", witness: "witnesses" }[role] ?? `${role}s`}`).join(", ");
        group.append(name, draw("text", { class: "small", x, y: y + high / 2 + 32, "text-anchor": "middle" }, told));
        return group;
      }));
    }

    /** The same in words. */
    tell(at, leaders, down, cuts) {
      const groups = new Set(this.data.leaders.map((reign) => reign[5]));
      const said = leaders.slice(0, 3).map((reign) => `${reign[0]} leads${groups.size > 1 ? ` ${reign[5]}` : ""}${reign[2] ? ` in term ${reign[2]}` : ""}`);
      if (leaders.length > 3) said.push(`${leaders.length - 3} more groups have leaders`);
      if (leaders.length < groups.size) said.push(groups.size > 1 ? `${groups.size - leaders.length} groups have no leader` : "no leader");
      for (const [node, kind] of [...down].slice(0, MOST_NAMED)) said.push(`${node} is ${kind === "pause" ? "paused" : "down"}`);
      if (down.size > MOST_NAMED) said.push(`${down.size - MOST_NAMED} more down or paused`);
      for (const [, , sides, apart] of cuts) {
        if (sides.length > 1) said.push(sides.map((side) => side.map((site) => this.data.sites[site]).join(" and ")).join(" cannot reach "));
        if (apart.length) said.push(`${apart.join(" and ")} ${apart.length > 1 ? "are" : "is"} cut off`);
      }
      this.now.textContent = `${moment(at)}: ${said.join("; ") || "nothing is known"}.`;
      let latest = null;
      for (const one of this.run.marks) {
        if (one.mark[0] > at) break;
        if (one.lane !== "Leader") latest = one;
      }
      this.latest.textContent = latest ? `${latest.mark[3]}.` : "";
    }

    step(way) {
      this.stop();
      const { at } = this.run;
      const moments = this.run.marks.filter(({ lane }) => lane !== "Leader").map(({ mark }) => mark[0]);
      const next = way > 0 ? moments.find((moment) => moment > at) : moments.findLast((moment) => moment < at);
      this.run.show(next ?? (way > 0 ? this.duration : this.start));
    }

    play() {
      if (this.run.at >= this.duration) this.run.show(this.start);
      this.playing = true;
      this.button.textContent = "Pause";
      // A reader of the screen is told where the replay stops, not each picture of it.
      this.status.setAttribute("aria-live", "off");
      let before = null;
      const next = (now) => {
        if (!this.playing) return;
        const passed = before === null ? 0 : (now - before) / 1000;
        before = now;
        this.run.show(Math.min(this.run.at + (passed * (this.duration - this.start)) / Number(this.speed.value), this.duration));
        if (this.run.at >= this.duration) this.stop();
        else requestAnimationFrame(next);
      };
      requestAnimationFrame(next);
    }

    stop() {
      this.playing = false;
      this.button.textContent = "Play";
      this.status.setAttribute("aria-live", "polite");
    }
  }

  // The page

  function sweep(data) {
    // The charts of a story are made when it is opened.
    for (const story of data.stories) {
      const details = document.getElementById(story.id);
      details.addEventListener("toggle", () => views.push(new RunView(story, details)), { once: true });
    }
  }

  function begin(data) {
    const article = document.getElementById(data.id);
    const isLive = content.live != null;
    const run = new RunView(data, article, isLive);
    article.addEventListener("click", ({ target }) => {
      const button = target.closest("button.moment");
      if (!button) return;
      run.visit(Number(button.dataset.at));
      article.querySelector(".timeline").scrollIntoView({ block: "start" });
    });
    if (isLive) follow(run, article);
    return run;
  }

  /** Puts what a served page says into the place of what it said, and leaves what is the same, and the charts, alone. */
  function reword(article, html) {
    const fresh = new DOMParser().parseFromString(html, "text/html").querySelector("article");
    let place = article.firstElementChild;
    for (const part of [...fresh.children]) {
      const { part: name } = part.dataset;
      const old = article.querySelector(`:scope > [data-part="${name}"]`);
      if (!old) article.insertBefore(part, place);
      else if (name === "time" || name === "map" || old.said === part.outerHTML) place = old.nextElementSibling;
      else {
        part.said = part.outerHTML;
        // What the reader opened, scrolled or stands on is found again by its name; counts in it change.
        const controls = (tree) => new Map([...tree.querySelectorAll("details, summary, button, [tabindex]")].map((control) => {
          const name = control.getAttribute("aria-label") ?? (control.querySelector("summary") ?? control).textContent;
          return [`${control.tagName} ${name.split(" (")[0]}`, control];
        }));
        const before = [...controls(old)].map(([is, { open, scrollTop }]) => ({ is, open, scrollTop }));
        const focus = [...controls(old)].find(([, control]) => control === document.activeElement)?.[0];
        old.replaceWith(part);
        const after = controls(part);
        for (const { is, open, scrollTop } of before) if (after.has(is)) Object.assign(after.get(is), { open, scrollTop });
        after.get(focus)?.focus({ preventScroll: true });
        place = part.nextElementSibling;
      }
    }
    offerSpecs();
  }

  /** Keeps the page of a run that goes on up to date until the run ends. */
  function follow(run, article) {
    const source = new EventSource(`news?after=${content.live}`);
    const status = make("p", { class: "hint", role: "status" });
    article.querySelector("[data-part=time]").before(status);
    let failures = 0;
    let latest = Promise.resolve();
    source.addEventListener("message", ({ data }) => {
      failures = 0;
      const news = JSON.parse(data);
      if (news.is_final) source.close();
      latest = latest.then(async () => {
        document.title = `${news.title} - eraft report`;
        document.querySelector("h1").textContent = news.title;
        reword(article, news.html);
        await run.renew(news.data, news.is_final);
        if (news.is_final) status.textContent = "The run has ended. This is its final report, which no longer needs the server.";
      });
    });
    source.addEventListener("problem", ({ data }) => {
      source.close();
      status.textContent = `The run has ended, and cannot be read: ${JSON.parse(data)}`;
    });
    source.addEventListener("error", () => {
      if (source.readyState !== EventSource.CLOSED && ++failures < 4) return;
      source.close();
      status.textContent = "The connection to eraft was lost: there will be no more updates.";
    });
  }

  function offerSpecs() {
    for (const button of document.querySelectorAll("button.save")) {
      button.hidden = false;
      button.onclick = () => {
        const text = button.closest("section").querySelector(".spec code").textContent;
        const address = URL.createObjectURL(new Blob([text], { type: "application/yaml" }));
        make("a", { href: address, download: button.dataset.name }).click();
        URL.revokeObjectURL(address);
      };
    }
  }
  offerSpecs();

  Bokeh.logger.set_level("warn");
  const views = [];
  for (const data of content.sections) {
    if (data.kind === "run") views.push(begin(data));
    if (data.kind === "sweep") sweep(data);
  }
  /** For whoever looks at the page with a program. */
  globalThis.report = { views, ready: Promise.all(views.map((view) => view.ready)) };
})();
