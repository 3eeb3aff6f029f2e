"use strict";
/** Renders the verdict of a run as the page header. `goTo` moves the timeline to a time. */
faultline.verdict = (title, { status, summary, block, harm, rows }, goTo) => {
  const { make, rich, rowsOf, header, states } = faultline;
  /** Rows that qualify the whole page, and so are never folded away. */
  const PROMINENT = ["Differs from the recording", "Seeds"];

  /** @param {VerdictItem} item */
  const statement = ({ text, status, at }) => {
    const element = make("li", { className: status ?? "" }, ...rich(text));
    if (at !== null) {
      const textContent = `${states.moment(at)} s`;
      element.append(" ", make("button", { type: "button", textContent, ariaLabel: `Go to ${textContent}`, onclick: () => goTo(at) }));
    }
    return element;
  };

  /** @param {Verdict["rows"]} rows */
  const entries = (rows) => make("dl", {}, ...rows.flatMap(({ label, collapsed, items }) => {
    const list = make("ul", {}, ...items.map(statement));
    const content = collapsed ? make("details", {}, make("summary", { textContent: `Show ${items.length}` }), list) : list;
    return [make("dt", { textContent: label }), make("dd", {}, content)];
  }));

  const [prominent, folded] = [true, false].map((wanted) => rows.filter(({ label }) => PROMINENT.includes(label) === wanted));
  const contents = [...new Set(folded.filter(({ collapsed }) => !collapsed).map(({ label }) => label.toLowerCase()))].join(", ");
  const details = [
    ...rowsOf(block),
    ...(prominent.length > 0 ? [entries(prominent)] : []),
    make("details", { className: "all" }, make("summary", { textContent: `Details: ${contents}` }), entries(folded)),
  ];
  // Lasting harm is red, even if the configuration allows it.
  const tone = ["data-lost", "down"].includes(harm) ? "fail" : status;
  header(title, { tone, badge: status.toUpperCase(), headline: summary, details });
};
