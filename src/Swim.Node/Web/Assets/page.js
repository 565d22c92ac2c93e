// Keeps the page current, and works its switches. Everything else works without it. Design: docs/internals/web-page.md.

const OFFLINE_AFTER_MS = 3000;
const ASK_AGAIN_MS = 3000;
const COOKIE_SECONDS = 365 * 24 * 60 * 60;
const OWN_ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @type {EventSource | undefined} */
let source;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let offlineTimer;
let isHeld = false;
/**
 * The latest list that wasn't shown in full because runs are selected. The server sends a page only when it changes.
 * @type {Element | undefined}
 */
let pendingList;

/**
 * @param {string} name
 * @param {string} value
 */
function remember(name, value) {
  document.cookie = `${name}=${encodeURIComponent(value)}; path=/; max-age=${COOKIE_SECONDS}; samesite=lax`;
}

/** @param {Node | null} node */
function idOf(node) {
  return node instanceof Element ? node.id : "";
}

/**
 * Makes a node like another with as few changes as it can, so that focus, selection, typed text and scrolling stay.
 * @param {Node} old
 * @param {Node} fresh
 */
function update(old, fresh) {
  if (old.isEqualNode(fresh) || idOf(old) === "selection") return;
  if (!(old instanceof Element && fresh instanceof Element)) {
    old.nodeValue = fresh.nodeValue;
    return;
  }
  if (old.id === "run-list" && selectedBoxes().length > 0) {
    pendingList = /** @type {Element} */ (fresh.cloneNode(true));
    updateRows(old, fresh);
    return;
  }
  for (const name of old.getAttributeNames()) {
    if (name !== "open" && !fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  updateChildren(old, fresh);
}

/**
 * Children with an ID keep their identity wherever they move. The others are matched by their place.
 * @param {Element} old
 * @param {Element} fresh
 */
function updateChildren(old, fresh) {
  const wanted = new Set([...fresh.children].map(idOf));
  const byId = new Map([...old.children].filter(idOf).map((child) => [child.id, child]));
  for (const [id, child] of byId) {
    if (!wanted.has(id)) child.remove();
  }
  let next = old.firstChild;
  for (const child of [...fresh.childNodes]) {
    const same = byId.get(idOf(child));
    while (same && next && !idOf(next)) {
      const passed = next;
      next = next.nextSibling;
      passed.remove();
    }
    const match = same ?? (!idOf(child) && !idOf(next) && next?.nodeName === child.nodeName ? next : null);
    if (match && match === next) next = match.nextSibling;
    else old.insertBefore(match ?? child, next);
    if (match) update(match, child);
  }
  while (next) {
    const left = next;
    next = next.nextSibling;
    left.remove();
  }
}

/**
 * Updates the rows of a list without adding, moving or removing any, so that new runs can't push a selected run off the page.
 * @param {Element} old
 * @param {Element} fresh
 */
function updateRows(old, fresh) {
  const freshRows = new Map([...fresh.querySelectorAll("tbody tr")].map((row) => [row.id, row]));
  for (const row of old.querySelectorAll("tbody tr")) {
    const same = freshRows.get(row.id);
    if (same) update(row, same);
  }
}

/** @returns {HTMLInputElement[]} */
function rowBoxes() {
  return [...document.querySelectorAll("input[name=selected]")].filter((box) => box instanceof HTMLInputElement);
}

function selectedBoxes() {
  return rowBoxes().filter((box) => box.checked);
}

// Shows the number of selected runs, and the actions that apply to at least one of them.
function showSelection() {
  const list = document.getElementById("run-list");
  if (list && pendingList && selectedBoxes().length === 0) {
    update(list, pendingList);
    pendingList = undefined;
  }
  const all = document.getElementById("select-all");
  const count = document.getElementById("selected-count");
  if (!(all instanceof HTMLInputElement) || !count) return;
  const selected = selectedBoxes();
  all.checked = selected.length > 0 && selected.length === rowBoxes().length;
  all.indeterminate = selected.length > 0 && !all.checked;
  const text = `${selected.length} selected`;
  if (count.textContent !== text) count.textContent = text;
  const actions = new Set(selected.flatMap((box) => box.dataset.actions?.split(" ") ?? []));
  for (const button of document.querySelectorAll("#selection [name=do]")) {
    button.toggleAttribute("hidden", !actions.has(button.getAttribute("value") ?? ""));
  }
}

/** @param {boolean} isSelected */
function selectAll(isSelected) {
  for (const box of rowBoxes()) box.checked = isSelected;
  showSelection();
}

/** @param {Event} event */
function onChange({ target }) {
  if (target instanceof HTMLInputElement && target.id === "select-all") selectAll(target.checked);
  else showSelection();
}

// The focused button disappears together with the selection.
/** @param {Event} event */
function onReset({ target }) {
  if (!(target instanceof HTMLFormElement) || target.id !== "selection") return;
  selectAll(false);
  document.getElementById("select-all")?.focus({ preventScroll: true });
}

/**
 * Opens the dialog for the selected runs without leaving the page, so that the selection remains if the user closes the dialog.
 * @param {SubmitEvent} event
 */
async function onSubmit(event) {
  const { target: form, submitter } = event;
  if (!(form instanceof HTMLFormElement) || form.id !== "selection") return;
  event.preventDefault();
  const query = `?${new URLSearchParams([...new FormData(form, submitter)].map(([name, value]) => [name, `${value}`]))}`;
  const html = await fetch(query).then((response) => response.text()).catch(() => "");
  const dialog = new DOMParser().parseFromString(html, "text/html").querySelector("dialog");
  // Without a dialog, the response is a login form or an error, which the user should see.
  if (!dialog) location.assign(query);
  else if (!document.querySelector("dialog")) openDialog(document.body.appendChild(dialog), submitter);
}

/** @param {"offline" | "signed-out" | null} shown The ID of the notice that says why the page isn't being updated. */
function showConnection(shown) {
  clearTimeout(offlineTimer);
  offlineTimer = undefined;
  for (const id of ["offline", "signed-out"]) document.getElementById(id)?.toggleAttribute("hidden", id !== shown);
}

// An EventSource doesn't reveal the response that it failed on. An application rejects an expired login, or redirects to its login page.
async function isSignedOut() {
  const response = await fetch(location.search || "?", {
    headers: { Accept: "text/event-stream" }, redirect: "manual", signal: AbortSignal.timeout(ASK_AGAIN_MS),
  }).catch(() => null);
  await response?.body?.cancel().catch(() => null);
  return response?.type === "opaqueredirect" || response?.status === 401 || response?.status === 403;
}

/**
 * The browser gives up after a response that isn't a stream, such as the 502 of a proxy. Without a login, trying again would only make the
 * application start one sign-in after another.
 * @param {EventSource} failed
 */
async function recover(failed) {
  if (!(await isSignedOut())) setTimeout(() => source === failed && follow(), ASK_AGAIN_MS);
  else if (source === failed) showConnection("signed-out");
}

/** @param {MessageEvent<string>} event */
function onPage(event) {
  const page = new DOMParser().parseFromString(JSON.parse(event.data), "text/html");
  pendingList = undefined;
  for (const old of document.querySelectorAll("[data-live]")) {
    const fresh = page.getElementById(old.id);
    if (fresh) update(old, fresh);
  }
  showSelection();
}

// A hidden page holds no connection: a browser has only six for each server.
function follow() {
  source?.close();
  if (document.hidden || isHeld || !document.querySelector("[data-live]")) return;
  const own = new EventSource(location.search || "?");
  source = own;
  own.addEventListener("page", onPage);
  own.addEventListener("ended", () => location.replace(location.search || "?"));
  own.addEventListener("open", () => showConnection(null));
  own.addEventListener("error", () => {
    offlineTimer ??= setTimeout(() => showConnection("offline"), OFFLINE_AFTER_MS);
    if (own.readyState === EventSource.CLOSED) recover(own);
  });
}

/** @param {Element} button */
function switchHold(button) {
  isHeld = !isHeld;
  button.setAttribute("aria-pressed", `${isHeld}`);
  follow();
}

/** @param {Element} button */
function switchZone(button) {
  remember("swim-zone", button.textContent?.trim() === "UTC" ? OWN_ZONE : "UTC");
  follow();
}

function switchTheme() {
  const root = document.documentElement;
  const isDark = (root.dataset.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "")) === "dark";
  root.dataset.theme = isDark ? "light" : "dark";
  remember("swim-theme", root.dataset.theme);
}

/** @param {number} line */
function selectLine(line) {
  const area = document.getElementById("document");
  if (!(area instanceof HTMLTextAreaElement)) return;
  const lines = area.value.split("\n");
  const start = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
  area.focus();
  area.setSelectionRange(start, start + (lines[line - 1]?.length ?? 0));
  area.scrollTop = ((line - 3) * area.scrollHeight) / lines.length;
}

/** @param {MouseEvent} event */
function onClick(event) {
  const target = event.target instanceof Element ? event.target.closest("button, [data-line]") : null;
  if (target?.id === "hold") switchHold(target);
  if (target?.id === "zone") switchZone(target);
  if (target?.id === "theme") switchTheme();
  if (!target?.hasAttribute("data-line")) return;
  event.preventDefault();
  selectLine(Number(target.getAttribute("data-line")));
}

// An address without empty fields is easier to read and to pass on.
/** @param {FormDataEvent} event */
function dropEmptyFields(event) {
  if (!(event.target instanceof HTMLFormElement) || event.target.method !== "get") return;
  for (const [name, value] of [...event.formData]) {
    if (value === "") event.formData.delete(name);
  }
}

/**
 * Finds the link that leads to a dialog that was loaded with the page. For a link in a closed menu, it returns the menu's button.
 * @param {HTMLDialogElement} dialog
 * @returns {HTMLElement | null}
 */
function openerOf(dialog) {
  const on = new URLSearchParams(location.search).get("on");
  const links = [...document.querySelectorAll("main a")].filter((link) => link instanceof HTMLAnchorElement)
    .filter((link) => new URLSearchParams(link.search).get("do") === dialog.dataset.do);
  const link = links.find((one) => new URLSearchParams(one.search).get("on") === on) ?? links[0];
  return link?.closest("details:not([open])")?.querySelector("summary") ?? link ?? null;
}

/**
 * @param {HTMLDialogElement} dialog
 * @param {HTMLElement | null} opener The button that gets the focus back, or null if the dialog was loaded with the page.
 */
function openDialog(dialog, opener) {
  const back = dialog.querySelector("#close");
  dialog.removeAttribute("open");
  dialog.showModal();
  back?.addEventListener("click", (event) => {
    event.preventDefault();
    dialog.close();
  });
  dialog.addEventListener("close", () => {
    const target = opener ?? openerOf(dialog);
    dialog.remove();
    if (!opener) history.replaceState(null, "", back?.getAttribute("href"));
    target?.focus();
  });
}

if (!document.cookie.includes("swim-zone=")) remember("swim-zone", OWN_ZONE);
document.addEventListener("click", onClick);
document.addEventListener("formdata", /** @type {EventListener} */ (dropEmptyFields), true);
document.addEventListener("change", onChange);
document.addEventListener("reset", onReset);
document.addEventListener("submit", onSubmit);
document.addEventListener("visibilitychange", follow);
for (const dialog of document.querySelectorAll("dialog")) openDialog(dialog, null);
showSelection();
follow();
