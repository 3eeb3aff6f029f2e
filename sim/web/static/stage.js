/** Embeds the reports that the command line writes as files. */
import { acceptDrops } from "./files.js";
import { addLinks } from "./manual.js";

const { by, make } = faultline;

/**
 * Returns a transparent button that covers its parent. It gets the focus back when a new report replaces this one.
 * @param {string} label
 * @param {(button: HTMLElement) => void} onClick
 */
export const target = (label, onClick) => {
  const button = make("button", { type: "button", className: "target", ariaLabel: label });
  button.onclick = () => onClick(button);
  button.dataset.key = label;
  return button;
};

/**
 * Manages the frame in the element `id`.
 * @param {string} id
 * @param {string} title
 */
export const stage = (id, title) => {
  /** @type {HTMLIFrameElement | null} */
  let shown = null;
  let latest = 0;

  const clear = () => {
    latest += 1;
    shown = null;
    by(id).replaceChildren();
  };

  /**
   * Replaces the report once the new one has loaded, and keeps the scroll position and the focus.
   * @param {string} html
   * @param {(report: ReportWindow, previous: ReportWindow | null) => void} prepare
   */
  const show = async (html, prepare) => {
    const own = (latest += 1);
    const frame = make("iframe", { title, srcdoc: html.replace("</head>", '<link rel="stylesheet" href="frame.css"></head>') });
    frame.style.visibility = "hidden";
    await new Promise((resolve) => { frame.onload = resolve; by(id).append(frame); });
    if (own !== latest) return frame.remove();
    const report = /** @type {ReportWindow} */ (frame.contentWindow);
    const previous = /** @type {ReportWindow | null} */ (shown?.contentWindow ?? null);
    const focused = document.activeElement === shown && /** @type {HTMLElement} */ (previous?.document.activeElement);
    acceptDrops(report.document);
    prepare(report, previous);
    addLinks(report.document.body);
    // A narrow window scrolls the whole page, so the frame needs the height of its content.
    const root = report.document.documentElement;
    new report.ResizeObserver(() => by(id).style.setProperty("--content", `${root.offsetHeight + 1}px`)).observe(root);
    frame.style.visibility = "";
    report.scrollTo(0, previous?.scrollY ?? 0);
    if (focused) {
      const keyed = /** @type {HTMLElement[]} */ ([...report.document.querySelectorAll("[data-key]")]);
      const same = keyed.find((element) => element.dataset.key === focused.dataset.key) ?? report.document.getElementById(focused.id);
      (same ?? frame).focus({ preventScroll: true });
    }
    shown?.remove();
    shown = frame;
  };

  return { show, clear, report: () => /** @type {ReportWindow | null} */ (shown?.contentWindow ?? null) };
};
