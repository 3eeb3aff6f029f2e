/** Makes the links, sites and processes in a report's topology the targets of new faults. */
import { DURATION, menu } from "./menu.js";
import { target } from "./stage.js";

/** Pixels above and below a link that count as a click on it. */
const REACH = 20;

/**
 * @param {ReportWindow} report
 * @param {[standby: string, primary: string] | null} failover The sites that applications can fail over and back to.
 * @param {(edit: Edit) => void} edit
 */
export const addTargets = ({ document, timeline, MutationObserver }, failover, edit) => {
  /**
   * @param {string} title
   * @param {[label: string, action: string, target: Target][]} choices
   */
  const button = (title, choices) => target(title, (anchor) => {
    // Rounding down keeps the cursor within the new fault. A story begins a millisecond before its first fault.
    const period = { at: Math.max(Math.floor(timeline.view.at * 10 + 0.02) * 100, 0), duration: DURATION };
    menu(anchor, title, period, choices.map(([label, action, target]) => [label, (period) => edit({ type: "add", target, action, period })]));
  });

  for (const heading of document.querySelectorAll(".diagram h3")) {
    const site = /** @type {const} */ ({ type: "site", name: heading.textContent });
    /** @type {[label: string, action: string, target: Target][]} */
    const choices = [["Cut power", "power-loss", site], ["Isolate", "cut", site], ["Slow down", "slow", site]];
    if (failover?.[0] === site.name) choices.push(["Fail over to here", "fail-over", site]);
    if (failover?.[1] === site.name) choices.push(["Fail back to here", "fail-back", site]);
    heading.append(button(`Site ${site.name}`, choices));
  }
  for (const name of document.querySelectorAll(".diagram li b")) {
    const process = /** @type {const} */ ({ type: "process", name: name.textContent });
    name.after(button(`Process ${process.name}`, [
      ["Kill", "kill", process], ["Pause", "pause", process], ["Cut power", "power-loss", process],
      ["Isolate", "cut", process], ["Slow down", "slow", process],
    ]));
  }

  // The report draws its links again whenever the network or the window changes.
  const wires = /** @type {SVGElement} */ (document.querySelector(".diagram svg"));
  /** @type {Map<string, HTMLElement>} */
  const links = new Map();
  const placeLinks = () => {
    for (const wire of /** @type {NodeListOf<SVGElement>} */ (wires.querySelectorAll(".wire[data-from]:not(.absent)"))) {
      const { from = "", to = "" } = wire.dataset;
      if (links.has(`Link ${to} \u2194 ${from}`)) continue;
      const title = `Link ${from} \u2194 ${to}`;
      const [out, back] = /** @type {Target[]} */ ([{ type: "link", from, to }, { type: "link", from: to, to: from }]);
      const link = links.get(title) ?? button(title, [
        ["Cut", "cut", out], ["Slow down", "slow", out], [`Cut only ${from} \u2192 ${to}`, "one-way", out], [`Cut only ${to} \u2192 ${from}`, "one-way", back],
      ]);
      if (!links.has(title)) wires.before(link);
      links.set(title, link);
      const points = [.../** @type {SVGPolylineElement} */ (wire.querySelector("polyline")).points];
      const [start, end] = points.slice(points.length / 2 - 1);
      // The links between stacked sites are vertical.
      const [across, down] = start.x === end.x ? [REACH, 0] : [0, REACH];
      Object.assign(link.style, {
        left: `${Math.min(start.x, end.x) - across}px`, width: `${Math.abs(end.x - start.x) + 2 * across}px`,
        top: `${Math.min(start.y, end.y) - down}px`, height: `${Math.abs(end.y - start.y) + 2 * down}px`,
      });
    }
  };
  new MutationObserver(placeLinks).observe(wires, { childList: true });
  placeLinks();

  const hint = faultline.make("span", { className: "hint", textContent: "Click a link, site or process to add a fault at the cursor." });
  document.getElementById("topology-time")?.after(hint);
};
