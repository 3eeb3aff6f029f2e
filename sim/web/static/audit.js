/** The audit view: the report, its goal, the corrections of the input, and the recommended fix. */
import { open } from "./experiment.js";
import { download, encode } from "./files.js";
import { addLinks } from "./manual.js";
import { FORGETFUL, recall, remember } from "./memory.js";
import { RECEIVED, shareAudit } from "./share.js";
import { stage, target } from "./stage.js";
import { status } from "./status.js";
import { fixRows } from "./summary.js";
import { reveal, show } from "./views.js";

const { by, make, rich } = faultline;
const task = status("audit-status");
const frame = stage("audit-stage", "Audit report");
const form = /** @type {HTMLFormElement} */ (by("audit-form"));
const CORRECTIONS = ["sites", "brokers", "wan", "broker_start_up", "kafka_version", "zookeeper_version", "settings"];

/** @type {Source} */
let source = {};
let isScenario = true;
/** @type {{source: Source, isScenario: boolean, headline: string, fix: AuditFix}[]} The audits before each applied fix. */
let earlier = [];
const sharing = /** @type {HTMLButtonElement} */ (by("audit-share"));

/** @param {string} name */
const field = (name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
const corrected = () => ({ ...source, corrections: Object.fromEntries(CORRECTIONS.map((name) => [name, field(name).value])) });

/** @returns {Goal} */
const goal = () => ({
  survive: new FormData(form).getAll("survive").map(String),
  max_outage: field("max_outage").value,
  max_lost: field("max_lost").value,
  migration: field("migration").checked,
});

/** @param {Goal} goal */
const setGoal = ({ survive, max_outage, max_lost, migration }) => {
  for (const box of /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("[name=survive]"))) box.checked = survive.includes(box.value);
  [field("max_outage").value, field("max_lost").value, field("migration").checked] = [max_outage, max_lost, migration];
};

/** @param {string} text */
const notify = (text) => Object.assign(by("audit-notice"), { textContent: text, hidden: !text });

/** @param {AuditPage} page */
const showPage = ({ html, runs }) => frame.show(html, ({ document }) => {
  document.querySelectorAll(".wide table").forEach((element, index) => {
    const table = /** @type {HTMLTableElement} */ (element);
    const head = [...table.rows[0].cells].map((cell) => cell.textContent);
    runs.tables[index].forEach((cells, row) => cells.forEach((run, column) => {
      if (!run) return;
      const [name, ...own] = table.tBodies[0].rows[row].cells;
      const experiment = { scenario: runs.scenarios[run.scenario], seed: `${run.seed}`, start_up_seed: `${run.seed}` };
      const label = `Open the run: ${name.firstChild?.textContent}, ${head[column + 1]}`;
      const button = target(label, () => open(async () => ({ experiment }), undefined, corrected()));
      // The cells of one run are one stop of the Tab key.
      if (cells.findIndex((other) => other?.scenario === run.scenario) < column) button.tabIndex = -1;
      own[column].classList.add("opens");
      own[column].append(button);
    }));
    table.parentElement?.after(make("p", { className: "note opens-note", textContent: "Click a cell to open its run." }));
  });
});

/** @param {string[]} lines */
const items = (lines) => lines.map((line) => make("li", {}, ...rich(line)));

/** @param {AuditFix} fix */
const downloads = ({ scenario, plans }) => [["recommended.yaml", scenario], ...plans].map(([name, text]) =>
  make("button", { type: "button", textContent: `Download ${name}`, onclick: () => download(name, text) }));

/**
 * @param {AuditFix} fix
 * @param {string} headline
 */
const offer = (fix, headline) => {
  const before = { source: corrected(), isScenario, headline, fix };
  const apply = async () => {
    const files = await encode([["recommended.yaml", new Blob([fix.scenario])]]);
    earlier.push(before);
    show("audit");
    load({ files }, true);
  };
  by("audit-changes").replaceChildren(...items(fix.changes));
  by("audit-fix-rows").replaceChildren(fixRows(fix.rows));
  by("audit-fix-actions").replaceChildren(make("button", { type: "button", className: "primary", textContent: "Apply the fix", onclick: apply }), ...downloads(fix));
  by("audit-fix").hidden = false;
};

/** Shows the last fix that was applied, with its files. */
const showApplied = () => {
  const last = earlier.at(-1);
  by("audit-before").hidden = !last;
  if (!last) return;
  const undo = () => {
    earlier.pop();
    load(last.source, last.isScenario);
  };
  by("audit-applied").replaceChildren(...items(last.fix.changes));
  by("audit-before-text").replaceChildren(...rich(last.headline));
  by("audit-applied-actions").replaceChildren(...downloads(last.fix), make("button", { type: "button", textContent: "Undo the fix", onclick: undo }));
};

/** @param {AuditInput} input */
const showInput = ({ warnings, values, migrates }) => {
  by("audit-warnings").hidden = warnings.length === 0;
  by("audit-warning-list").replaceChildren(...items(warnings));
  addLinks(by("audit-warning-list"));
  for (const [name, value] of Object.entries(values)) field(name).placeholder = value || "none";
  /** @type {HTMLElement} */ (field("zookeeper_version").parentElement).hidden = !values.zookeeper_version && !field("zookeeper_version").value;
  // A scenario with a migration has no other audit.
  field("migration").disabled = migrates;
  field("migration").checked ||= migrates;
};

const run = () => {
  frame.clear();
  by("audit-warnings").hidden = by("audit-fix").hidden = sharing.disabled = true;
  const request = { source: corrected(), goal: goal() };
  if (!remember("audit", { ...request, isScenario, earlier })) notify(FORGETFUL);
  task.run("Reading the cluster", async (ask) => {
    const { page, headline, fix } = await ask("audit", request, ({ page, input }) => {
      if (input) showInput(input);
      if (page) showPage(page);
    });
    await showPage(page);
    if (fix) offer(fix, headline);
    sharing.disabled = false;
    sharing.onclick = () => shareAudit(request.source, request.goal, page.html);
    return headline;
  });
};

/**
 * @param {Source} next
 * @param {boolean} isNextScenario
 */
const load = (next, isNextScenario) => {
  [source, isScenario] = [next, isNextScenario];
  for (const name of CORRECTIONS) field(name).value = source.corrections?.[name] ?? "";
  for (const label of form.querySelectorAll("label[data-files-only]")) /** @type {HTMLElement} */ (label).hidden = isScenario;
  by("audit-add").hidden = isScenario;
  showApplied();
  run();
};

form.onsubmit = (event) => {
  event.preventDefault();
  // The fragment of a shared link would no longer describe the audit.
  show("audit");
  run();
};
const added = /** @type {HTMLInputElement} */ (by("audit-files"));
by("audit-add").onclick = () => added.click();
added.onchange = () => {
  const chosen = [...added.files ?? []];
  added.value = "";
  task.run("Reading the files", async () => {
    load({ ...corrected(), files: { ...source.files, ...await encode(chosen.map((file) => [file.name, file])) } }, false);
    return "";
  });
};
by("audit-experiment").onclick = () => open((ask) => ask("open", { source: corrected() }), undefined, corrected());

/**
 * Audits another cluster.
 * @param {Source} next
 * @param {boolean} isNextScenario Whether it needs no importer.
 */
export const audit = (next, isNextScenario) => {
  earlier = [];
  form.reset();
  notify("");
  show("audit");
  load(next, isNextScenario);
};

/**
 * Opens a shared link, and leaves it in the URL for a reload.
 * @param {string} link
 */
export const followAudit = (link) => {
  reveal("audit");
  task.run("Reading the link", async (ask) => {
    const { scenario, goal } = await ask("follow-audit", { link });
    earlier = [];
    setGoal(goal);
    notify(RECEIVED);
    load({ files: await encode([["shared.yaml", new Blob([scenario])]]) }, true);
    return "";
  });
};

/** Runs the audit that was shown before a reload, if there was one. */
export const restoreAudit = () => {
  const stored = recall("audit");
  if (!stored) return;
  reveal("audit");
  earlier = stored.earlier;
  setGoal(stored.goal);
  load(stored.source, stored.isScenario);
};
