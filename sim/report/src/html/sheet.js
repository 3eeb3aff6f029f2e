"use strict";
(() => {
  const { data: sheet, by, make, svg: draw, rich, rowsOf, colour, commands, head } = faultline;
  const percent = (share) => `${(share * 100).toFixed(share > 0 && share < 0.1 ? 1 : 0)} %`;
  const heading = (title) => make("h2", {}, ...rich(title));
  const redrawn = [];
  /** Hues that are easy to distinguish, also from the amber of DEGRADED. Rarer kinds of failure reuse them. */
  const HUES = [355, 275, 205, 320, 165, 240];
  const shade = (kind) => `hsl(${HUES[kind % HUES.length]} 62% 52%)`;

  // ---- A square for each case

  const cases = ({ one, ran, failed, failures }) => {
    const total = ran.reduce((sum, [from, to]) => sum + to - from + 1, 0);
    const kinds = new Map(failed);
    const verdicts = new Map();
    for (const verdict of sheet.verdicts) {
      for (const [from, to] of verdict.seeds) {
        for (let seed = from; seed <= to; seed += 1) verdicts.set(seed, verdict);
      }
    }
    /** Returns the seed of the n-th square. */
    const seedAt = (place) => {
      let left = place;
      for (const [from, to] of ran) {
        if (left <= to - from) return from + left;
        left -= to - from + 1;
      }
      return null;
    };
    const canvas = make("canvas", { tabIndex: 0, role: "application", ariaLabel: `${total} ${one}${total === 1 ? "" : "s"} by seed, ${failed.length} failed` });
    const here = make("output", { className: "here", ariaLive: "polite" });
    let size = 12;
    let columns = 1;
    let chosen = 0;
    const paint = () => {
      const width = canvas.clientWidth;
      // Large campaigns fill no more than a window's height.
      size = Math.min(14, Math.max(2, Math.floor(Math.sqrt((width * 420) / Math.max(total, 1)))));
      columns = Math.max(1, Math.floor(width / size));
      const height = Math.max(1, Math.ceil(total / columns)) * size;
      const scale = window.devicePixelRatio || 1;
      canvas.style.height = `${height}px`;
      canvas.width = Math.round(width * scale);
      canvas.height = Math.round(height * scale);
      const pen = canvas.getContext("2d");
      pen.scale(scale, scale);
      const gap = size > 4 ? 1 : 0;
      const square = (place, fill, inset = 0) => {
        pen.fillStyle = fill;
        const side = size - gap - 2 * inset;
        pen.fillRect((place % columns) * size + inset, Math.floor(place / columns) * size + inset, side, side);
      };
      let place = 0;
      for (const [from, to] of ran) {
        for (let seed = from; seed <= to; seed += 1, place += 1) {
          const kind = kinds.get(seed);
          const verdict = verdicts.get(seed);
          square(place, kind === undefined ? colour(verdict?.status === "degraded" ? "degraded" : "held") : shade(kind));
          if (verdict?.marks) square(place, colour("ink"), Math.floor(size / 3));
        }
      }
      pen.strokeStyle = colour("ink");
      pen.lineWidth = 2;
      if (document.activeElement === canvas) {
        pen.strokeRect((chosen % columns) * size, Math.floor(chosen / columns) * size, size, size);
      }
    };
    const say = () => {
      const seed = seedAt(chosen);
      if (seed === null) return;
      const kind = kinds.get(seed);
      const verdict = verdicts.get(seed);
      const failure = failures[kind];
      const words = [verdict?.status.toUpperCase(), verdict?.marks, failure?.law, failure?.what.split("\n")[0]].filter(Boolean);
      here.textContent = `seed ${seed}: ${words.join(", ") || "no violation"}`;
    };
    const choose = (place) => {
      chosen = Math.min(Math.max(place, 0), total - 1);
      say();
      paint();
    };
    canvas.addEventListener("keydown", (event) => {
      const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns };
      if (event.key === "Enter") {
        const kind = kinds.get(seedAt(chosen));
        if (kind !== undefined) by(`failure-${kind}`).focus();
      } else if (event.key === "Home") choose(0);
      else if (event.key === "End") choose(total - 1);
      else if (steps[event.key]) choose(chosen + steps[event.key]);
      else return;
      event.preventDefault();
    });
    canvas.addEventListener("focus", () => choose(chosen));
    canvas.addEventListener("blur", paint);
    const under = (event) => {
      const box = canvas.getBoundingClientRect();
      const column = Math.min(Math.floor((event.clientX - box.left) / size), columns - 1);
      return Math.floor((event.clientY - box.top) / size) * columns + column;
    };
    canvas.addEventListener("pointermove", (event) => { chosen = Math.min(Math.max(under(event), 0), total - 1); say(); });
    canvas.addEventListener("click", () => {
      const kind = kinds.get(seedAt(chosen));
      if (kind !== undefined) by(`failure-${kind}`).scrollIntoView({ block: "nearest" });
    });
    redrawn.push(paint);
    const kindsOf = failures.map((failure, kind) => {
      const patch = make("i", {});
      patch.style.background = shade(kind);
      return make("li", { id: `failure-${kind}`, tabIndex: -1 },
        make("h3", {}, patch, `${failure.law} `, make("small", { textContent: `${failure.seeds} of ${total}, ${percent(failure.seeds / Math.max(total, 1))}` })),
        make("p", {}, ...rich(failure.what.split("\n")[0])), ...rowsOf(failure.what), make("dl", {}, ...commands(failure.commands)));
    });
    return [
      heading("Results by seed"),
      make("p", { className: "note", textContent: `One square per ${one}: DEGRADED is amber, failures are coloured by kind, and a dot marks data loss or no recovery. Arrow keys select a seed, Enter jumps to its failure.` }),
      canvas, here,
      heading("Failures"),
      kindsOf.length > 0 ? make("ol", { className: "failures" }, ...kindsOf) : make("p", { textContent: "None." }),
    ];
  };

  // ---- Shares

  const bars = ({ title, bars }) => [heading(title), make("table", { className: "bars" }, make("tbody", {},
    ...bars.map(([name, share]) => {
      const bar = make("i", {});
      bar.style.width = `${share * 100}%`;
      return make("tr", {}, make("th", { scope: "row" }, ...rich(name)), make("td", {}, make("span", {}, bar)),
        make("td", { textContent: percent(share) }));
    })))];

  // ---- A table with coloured cells

  const grid = ({ title, corner, head, rows }) => {
    const cell = ({ text, tone, runs }) => {
      const all = runs.reduce((sum, [, count]) => sum + count, 0);
      const parts = runs.map(([of, count]) => {
        const part = make("i", { className: of });
        part.style.width = `${(count / all) * 100}%`;
        return part;
      });
      return make("td", { className: tone }, ...rich(text), ...(parts.length > 0 ? [make("span", { className: "runs", ariaHidden: "true" }, ...parts)] : []));
    };
    return [heading(title), make("div", { className: "wide", tabIndex: 0, role: "region", ariaLabel: title }, make("table", { className: "grid" },
      make("thead", {}, make("tr", {}, ...[corner, ...head].map((name) => make("th", { scope: "col" }, ...rich(name))))),
      make("tbody", {}, ...rows.map((row) => make("tr", {},
        make("th", { scope: "row" }, ...rich(row.name), ...(row.about ? [make("small", {}, ...rich(row.about))] : [])), ...row.cells.map(cell))))))];
  };

  // ---- Dots on a logarithmic axis

  const TICKS = {
    seconds: [[0.01, "10ms"], [0.1, "0.1s"], [1, "1s"], [10, "10s"], [60, "1m"], [600, "10m"], [3600, "1h"], [36000, "10h"]],
    records: [[1, "1"], [10, "10"], [100, "100"], [1e3, "1,000"], [1e4, "10,000"], [1e5, "100,000"], [1e6, "1 M"], [1e7, "10 M"]],
  };
  const dots = ({ title, unit, rows }) => {
    if (rows.every((row) => row.values.every((value) => value === 0))) {
      return [heading(title), make("p", { textContent: "0 in every run." })];
    }
    const figure = make("figure", { className: "dots" });
    const paint = () => {
      const width = Math.max(figure.clientWidth, 280);
      const narrow = width < 620;
      const [left, right, tall] = narrow ? [8, 8, 34] : [210, 150, 22];
      const values = rows.flatMap((row) => row.values).filter((value) => value > 0);
      const ticks = TICKS[unit];
      const most = Math.max(...values, ticks[1][0]);
      const shown = ticks.filter(([value], index) => index === 0 || ticks[index - 1][0] < most);
      const [low, high] = [Math.log10(shown[0][0]), Math.log10(Math.max(shown.at(-1)[0], most))];
      // Zero and "never" have no place on a log scale, so they get a column at either end.
      const [zero, never] = [left + 8, width - right - 20];
      const isEver = rows.every((row) => row.values.every((value) => value !== null));
      const end = isEver ? never : never - 56;
      const x = (value) => {
        if (value === null) return never;
        if (value <= shown[0][0]) return zero;
        return zero + 16 + ((Math.log10(value) - low) / (high - low || 1)) * (end - zero - 16);
      };
      const groups = rows.filter((row, index) => index === 0 || rows[index - 1].group !== row.group).length;
      const height = rows.length * tall + groups * 24 + 26;
      const svg = draw("svg", { viewBox: `0 0 ${width} ${height}`, width, height, role: "img" });
      svg.append(draw("title", {}, `${title}: ${rows.map((row) => `${row.group}, ${row.name}: ${row.text}`).join("; ")}`));
      for (const [value, text] of [[0, "0"], ...shown.slice(1), ...(isEver ? [] : [[null, "never"]])]) {
        const at = x(value);
        if (narrow && value && (shown.length - 1 - shown.findIndex(([other]) => other === value)) % 2 === 1) continue;
        svg.append(draw("line", { x1: at, x2: at, y1: 18, y2: height, class: "tick" }), draw("text", { x: at, y: 12, "text-anchor": "middle", class: "faint" }, text));
      }
      let y = 20;
      rows.forEach((row, index) => {
        if (index === 0 || rows[index - 1].group !== row.group) {
          svg.append(draw("text", { x: 0, y: y + 16, class: "group" }, row.group));
          y += 24;
        }
        const middle = narrow ? y + 24 : y + tall / 2;
        svg.append(draw("text", { x: narrow ? 0 : 12, y: narrow ? y + 12 : middle + 4 }, row.name));
        svg.append(draw("text", { x: width, y: narrow ? y + 12 : middle + 4, "text-anchor": "end", class: "faint" }, row.text));
        svg.append(draw("line", { x1: zero, x2: never, y1: middle, y2: middle, class: "rail" }));
        row.values.forEach((value) => svg.append(draw("circle", { cx: x(value), cy: middle, r: 4.5, class: value === null ? "never" : "dot" })));
        y += tall;
      });
      figure.replaceChildren(svg);
    };
    redrawn.push(paint);
    const note = "One dot per run, on a log scale. Right: median (worst).";
    return [heading(title), make("p", { className: "note", textContent: note }), figure];
  };

  // ---- Page

  head(sheet);
  const draws = { cases, bars, grid, dots, ...faultline.parts };
  by("parts").append(...sheet.parts.map((part) => make("section", {}, ...draws[part.kind](part))));
  if (sheet.commands.length > 0) {
    by("parts").append(make("section", {}, heading("Next steps"), make("dl", {}, ...commands(sheet.commands))));
  }
  const all = () => redrawn.forEach((paint) => paint());
  let width = 0;
  new ResizeObserver(() => {
    // Drawing changes the height, which must not trigger another redraw.
    if (document.body.clientWidth === width) return;
    width = document.body.clientWidth;
    all();
  }).observe(document.body);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", all);
})();
