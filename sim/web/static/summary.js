/** The side panel of an experiment: its consequence and cause, its figures next to those before, and its changes. */
import { addLinks } from "./manual.js";

const { by, make, rich } = faultline;

/** @type {Record<Verdict["harm"], [label: string, tone: Status]>} */
const HARMS = {
  unaffected: ["Unaffected", "pass"], interrupted: ["Interrupted", "degraded"], failed: ["Check failed", "fail"],
  down: ["Down", "fail"], "data-lost": ["Data lost", "fail"],
};
/** The rows that are shown even if both runs have nothing to report. */
const ALWAYS = ["Goal", "Records lost", "Write outage"];
const NOTHING = ["none", "0", "100.00 %", "not measured"];

/**
 * @param {string} title
 * @param {Verdict} header
 * @param {(at: number) => void} goTo
 */
export const showHeader = (title, header, goTo) => {
  faultline.verdict(title, header, goTo);
  const [label, tone] = HARMS[header.harm];
  const badge = /** @type {HTMLElement} */ (by("verdict").querySelector(".badge"));
  by("verdict").className = tone;
  // The headline of lasting harm starts with a badge of its own.
  Object.assign(badge, { textContent: label, hidden: by("verdict").querySelector(".headline .harm") !== null });
  addLinks(by("verdict"));
};

/**
 * @param {RunVerdict} now
 * @param {RunVerdict | undefined} before
 */
export const showFigures = (now, before) => {
  const runs = before ? [before, now] : [now];
  const values = runs.map(({ header, figures }) => new Map([["Consequence", HARMS[header.harm][0]], ...figures]));
  const rows = [];
  for (const label of new Set(values.toReversed().flatMap((own) => [...own.keys()]))) {
    const cells = values.map((own) => own.get(label) ?? "\u2013");
    if (label === "Consequence" ? !before : !ALWAYS.includes(label) && label !== "RPO" && cells.every((cell) => NOTHING.includes(cell))) continue;
    const name = make("th", { scope: "row" }, label, label === "Goal" ? make("small", { textContent: "no loss, writes back in 60 s" }) : "");
    rows.push(make("tr", { className: cells[0] === cells.at(-1) ? "" : "changed" }, name, ...cells.map((textContent) =>
      make("td", { textContent, className: label === "Goal" ? textContent : "" }))));
  }
  const head = ["Before", "After"].map((textContent) => make("th", { scope: "col", textContent }));
  by("figures").replaceChildren(...(before ? [make("tr", {}, make("td", {}), ...head)] : []), ...rows);
};

/**
 * @param {string[]} latest The differences from the configuration of the compared run.
 * @param {string[]} all The differences from the configuration that the experiment began with.
 */
export const showChanges = (latest, all) => {
  const earlier = all.filter((change) => !latest.includes(change));
  by("changed").hidden = latest.length + earlier.length === 0;
  by("changes").replaceChildren(
    ...earlier.map((change) => make("li", { className: "note" }, ...rich(change))),
    ...latest.map((change) => make("li", {}, ...rich(change))));
};

/**
 * Renders a fix's price, commands and edits. They quote the user's files, so they are never taken for markup.
 * @param {FixRows} rows
 */
export const fixRows = (rows) => make("dl", { className: "fix-rows" }, ...rows.flatMap(([label, lines]) => [
  make("dt", { textContent: label }),
  ...lines.map((textContent) => make("dd", {}, make(["Plan", "Run", "Edit", "Roll back"].includes(label) ? "code" : "span", { textContent }))),
]));

/**
 * @param {Fix[]} fixes
 * @param {(fix: Fix) => void} apply
 */
export const showFixes = (fixes, apply) => by("fixes").replaceChildren(...fixes.map((fix, index) => make("div", { className: "panel" },
  make("p", {}, ...rich(fix.text)),
  fixRows(fix.rows),
  make("button", { type: "button", className: index === 0 ? "primary" : "", textContent: index === 0 ? "Apply the fix" : "Apply this instead", onclick: () => apply(fix) }))));
