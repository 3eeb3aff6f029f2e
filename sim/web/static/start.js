/** The start view: the questions, the user's files, the layouts and the bugs. */
import { audit } from "./audit.js";
import { open } from "./experiment.js";
import { acceptDrops, encode } from "./files.js";
import { status } from "./status.js";
import { show } from "./views.js";

const { by, make, rich } = faultline;
const task = status("start-status");
/** @typedef {import("./files.js").Named} Named */

/**
 * Opens a scenario with faults or a replay file as an experiment, and audits anything else.
 * @param {Promise<Named[]> | Named[]} named
 */
const read = (named) => {
  show("start");
  task.run("Reading the files", async (ask) => {
    const source = { files: await encode(await named) };
    const { is_scenario, is_run } = await ask("classify", { source });
    if (is_run) open((ask) => ask("open", { source }), undefined, source); else audit(source, is_scenario);
    return "";
  });
};

acceptDrops(document);
addEventListener("files", (event) => read(/** @type {CustomEvent} */ (event).detail));
for (const id of ["files", "folder"]) {
  const input = /** @type {HTMLInputElement} */ (by(id));
  by(`choose-${id}`).onclick = () => input.click();
  input.onchange = () => {
    if (input.files?.length) read([...input.files].map((file) => [file.webkitRelativePath || file.name, file]));
    input.value = "";
  };
}

/**
 * Returns the extension for pasted text. The importers recognise YAML and Terraform only by it.
 * @param {string} text
 */
const extension = (text) => {
  if (/^(resource|module) "/m.test(text)) return "tf";
  const first = text.split("\n").find((line) => !/^\s*(#|$)/.test(line)) ?? "";
  return /^(---|\{|[\w-]+:(\s|$))/.test(first) ? "yaml" : "properties";
};

/** @type {{name: HTMLInputElement, text: HTMLTextAreaElement}[]} */
const pasted = [];
const addPasted = () => {
  const number = pasted.length + 1;
  const name = make("input", { placeholder: "optional" });
  const text = make("textarea", { rows: 7, spellcheck: false, ariaLabel: `Content of file ${number}` });
  pasted.push({ name, text });
  by("pasted").append(make("div", {}, make("label", {}, "File name ", name), text));
  text.focus();
};
by("choose-paste").onclick = () => {
  by("paste").hidden = !by("paste").hidden;
  by("choose-paste").ariaExpanded = `${!by("paste").hidden}`;
  if (pasted.length === 0) addPasted();
};
by("paste-more").onclick = addPasted;
by("paste").onsubmit = (event) => {
  event.preventDefault();
  const filled = pasted.filter(({ text }, index) => index === 0 || text.value.trim());
  read(filled.map(({ name, text }, index) => [name.value.trim() || `pasted-${index + 1}.${extension(text.value)}`, new Blob([text.value])]));
};

/** @param {string} library */
const experiment = (library) => () => open((ask) => ask("open", { source: { library } }));

/** @param {Layout} layout */
const card = ({ name, title, summary, sites }) => {
  const boxes = sites.map((site) => make("span", { title: site.name }, ...Array.from({ length: site.servers }, () => make("i", {}))));
  return make("li", {},
    make("div", { className: "sketch", ariaHidden: "true" }, ...boxes.flatMap((box) => [make("hr", {}), box]).slice(1)),
    make("h3", { textContent: title }),
    make("p", { textContent: summary }),
    make("p", { className: "actions" },
      make("button", { type: "button", className: "primary", textContent: "Experiment", ariaLabel: `Experiment: ${title}`, onclick: experiment(name) }),
      make("button", { type: "button", textContent: "Audit", ariaLabel: `Audit: ${title}`, onclick: () => audit({ library: name }, true) })));
};

/**
 * Lists the questions, the layouts and the bugs.
 * @param {Promise<Catalogue>} catalogue
 */
export const list = (catalogue) => task.run("Loading the simulator", async () => {
  const { build, questions, layouts, bugs } = await catalogue;
  by("build").textContent = build;
  by("questions").append(...questions.map(({ name, topic, text, story }) => make("li", {},
    make("button", { type: "button", onclick: () => open((ask) => ask("open", { source: { question: name } }), story) },
      make("b", { textContent: topic }), make("span", {}, ...rich(text))))));
  by("layouts").append(...layouts.map(card));
  by("bugs").append(...bugs.map(({ name, summary }) => make("li", {},
    make("button", { type: "button", onclick: experiment(name) }, make("b", { textContent: name }), make("span", {}, ...rich(summary))))));
  return "";
});
