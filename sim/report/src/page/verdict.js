"use strict";
/** Renders the verdict of a run as the page header. `goTo` moves the timeline to a time. */
faultline.verdict = (title, { status, headline, rows }, goTo) => {
  const { make, rich, header, states } = faultline;

  /** @param {VerdictItem} item */
  const statement = ({ text, status, at }) => {
    const element = make("li", { className: status ?? "" }, ...rich(text));
    if (at !== null) {
      const textContent = `${states.moment(at)} s`;
      element.append(" ", make("button", { type: "button", textContent, ariaLabel: `Go to ${textContent}`, onclick: () => goTo(at) }));
    }
    return element;
  };

  const entries = rows.flatMap(({ label, collapsed, items }) => {
    const list = make("ul", {}, ...items.map(statement));
    const content = collapsed ? make("details", {}, make("summary", { textContent: `Show ${items.length}` }), list) : list;
    return [make("dt", { textContent: label }), make("dd", {}, content)];
  });
  header(title, { tone: status, badge: status.toUpperCase(), headline, details: [make("dl", {}, ...entries)] });
};
