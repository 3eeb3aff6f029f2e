"use strict";
/** Helpers shared by all pages. */
const faultline = (() => {
  const by = (id) => document.getElementById(id);
  /** Creates an element. Strings become text nodes, never markup. */
  const make = (tag, properties, ...children) => {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  };
  /** Creates an SVG element. */
  const svg = (tag, attributes, text) => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
    if (text !== undefined) element.textContent = text;
    return element;
  };
  /** Splits text into strings and badges for the marks of lasting harm. */
  const marked = (text) => text.split(/\b(DATA LOSS|NO RECOVERY)\b/).map((part, index) => (index % 2 === 1 ? make("strong", { className: "harm", textContent: part }) : part));
  /** Splits text into strings and `code` elements at pairs of backticks. An unpaired backtick stays as it is. */
  const rich = (text) => text.split(/`([^`\n]+)`/).flatMap((part, index) => (index % 2 === 1 ? make("code", { textContent: part }) : marked(part)));
  const colours = new Map();
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => colours.clear());
  const colour = (name) => {
    if (!colours.has(name)) colours.set(name, getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim());
    return colours.get(name);
  };
  /** Makes a list of buttons one stop of the Tab key: arrows, Home and End move within. */
  const oneStop = (list) => {
    const buttons = [...list.querySelectorAll("button")];
    buttons.forEach((button, index) => { button.tabIndex = index === 0 ? 0 : -1; });
    list.addEventListener("keydown", (event) => {
      const at = buttons.indexOf(document.activeElement);
      const to = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: buttons.length - 1 }[event.key];
      if (at < 0 || to === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      buttons[to]?.focus();
    });
    list.addEventListener("focusin", ({ target }) => {
      buttons.forEach((button) => { button.tabIndex = button === target ? 0 : -1; });
    });
  };
  /** Renders commands as `dt` and `dd` elements, each with a copy button. */
  const commands = (list) => list.flatMap(({ what, text }) => {
    const copy = make("button", { type: "button", textContent: "Copy", ariaLabel: `Copy: ${what}` });
    copy.onclick = () => navigator.clipboard?.writeText(text).then(() => { copy.textContent = "Copied"; }, () => {});
    return [make("dt", { textContent: what }), make("dd", {}, make("code", { textContent: text }), copy)];
  });
  /** Fills the page header. `tone` is `pass`, `degraded` or `fail`; `badge` may be empty; `details` are elements. */
  const header = (title, { tone, badge, headline, details }) => {
    by("title").replaceChildren(...rich(title));
    document.title = `${title.replaceAll("`", "")} \u2013 Faultline`;
    by("verdict").className = tone;
    const badges = badge ? [make("strong", { className: "badge", textContent: badge }), " "] : [];
    by("verdict").replaceChildren(make("p", { className: "headline" }, ...badges, make("span", {}, ...rich(headline))), ...details);
  };
  /** Renders the lines below the headline of a text in the terminal's layout, where an indented line continues a row. */
  const rowsOf = (block) => {
    let label = "";
    return block.trimEnd().split("\n").slice(1).map((line) => {
      const [, own, text] = /^ {2}(\S.*?) {2,}(.*)$/s.exec(line) ?? [line, "", line.trim()];
      label = own || (line.startsWith("   ") ? label : "");
      if (!label) return make("p", {}, ...rich(text));
      const className = `row ${label.toLowerCase().replaceAll(" ", "-")}`;
      return make("p", { className }, make("b", { textContent: own ? `${own} ` : "" }), make("span", {}, ...rich(text)));
    });
  };
  /** Fills the page header from a verdict in plain text. */
  const head = ({ title, verdict, clean }) => {
    const [first] = verdict.trimEnd().split("\n");
    const [, badge = "", headline] = /^(?:(PASS|DEGRADED|FAIL)\b:?\s*)?(.*)$/s.exec(first);
    header(title, { tone: badge.toLowerCase() || (clean ? "pass" : "fail"), badge, headline, details: rowsOf(verdict) });
  };
  return { data: JSON.parse(by("data").textContent), by, make, svg, rich, colour, oneStop, commands, rowsOf, header, head };
})();
