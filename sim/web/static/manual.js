/** Turns the references in the simulator's texts, which are written for a terminal, into links to the manual. */
const { make } = faultline;

/** @type {Record<string, [words: string, page: string]>} The words that replace a command or a flag. */
const WORDS = {
  "sim dr": ["the study of disaster recovery", "guides/disaster-recovery"],
  "sim explain": ["the command line's explanation", "guides/debugging"],
  "sim shrink": ["shrinking", "guides/debugging"],
  "sim audit": ["the audit", "guides/audit"],
  "sim import": ["the import", "reference/importers"],
  "--max-lost": ["most records lost", "guides/audit"],
  "--max-outage": ["longest outage", "guides/audit"],
  "--survive": ["the goal's failures", "guides/audit"],
  "--migration": ["\u201cDuring a migration to KRaft\u201d", "guides/migration"],
  "--set": ["the setting", "guides/what-if"],
  "--sites": ["the field Sites", "reference/importers"],
  "--brokers": ["the field Brokers", "reference/importers"],
  "--wan": ["the field One-way latency", "reference/importers"],
  "--kafka-version": ["the field Kafka version", "reference/kafka-versions"],
  "--zookeeper-version": ["the field ZooKeeper version", "reference/kafka-versions"],
  "--broker-start-up": ["the field Broker start-up", "reference/importers"],
  "--seed": ["seed", "getting-started/concepts"],
  "--fault-budget": ["the size of failures", "guides/fuzzing"],
};
/** A page of the manual, a command or flag of the table, an invariant's id, or a finding's id in brackets. */
const REFERENCE = new RegExp(
  `docs/([a-z/-]+)\\.md|(?<![\\w-])(${Object.keys(WORDS).join("|")})(?![\\w-])|\\b([A-Z]-[A-Z][A-Z0-9-]+)\\b|(?<=\\[)([a-z0-9]+(?:-[a-z0-9]+)+)(?=\\])`, "g");

/**
 * @param {string} textContent
 * @param {string} page
 */
const link = (textContent, page) => make("a", { textContent, href: new URL(`manual/docs/${page}.html`, import.meta.url).href, target: "_blank" });

/** @param {RegExpExecArray} match */
const linkOf = ([text, page, command, invariant]) => {
  if (page) return link("the manual", page);
  if (command) return link(...WORDS[command]);
  return link(text, invariant ? "reference/invariants" : "reference/findings");
};

/**
 * Replaces the references below an element. Commands that the user is meant to copy stay as they are.
 * @param {Element} root
 */
export const addLinks = (root) => {
  const walker = root.ownerDocument.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  /** @type {Text[]} */
  const nodes = [];
  while (walker.nextNode()) nodes.push(/** @type {Text} */ (walker.currentNode));
  for (const node of nodes) {
    const matches = [...node.data.matchAll(REFERENCE)];
    if (matches.length === 0 || node.parentElement?.closest("a, button, pre, script, style, dd:has(> button)")) continue;
    const parts = [];
    let end = 0;
    for (const match of matches) {
      parts.push(node.data.slice(end, match.index), linkOf(match));
      end = match.index + match[0].length;
    }
    node.replaceWith(...parts, node.data.slice(end));
  }
};
