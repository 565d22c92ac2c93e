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
  if (old.isEqualNode(fresh)) return;
  if (!(old instanceof Element && fresh instanceof Element)) {
    old.nodeValue = fresh.nodeValue;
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

/** @param {boolean} isOffline */
function showOffline(isOffline) {
  clearTimeout(offlineTimer);
  offlineTimer = undefined;
  document.getElementById("offline")?.toggleAttribute("hidden", !isOffline);
}

/** @param {MessageEvent<string>} event */
function onPage(event) {
  const page = new DOMParser().parseFromString(JSON.parse(event.data), "text/html");
  for (const old of document.querySelectorAll("[data-live]")) {
    const fresh = page.getElementById(old.id);
    if (fresh) update(old, fresh);
  }
}

// A hidden page holds no connection: a browser has only six for each server.
function follow() {
  source?.close();
  if (document.hidden || isHeld || !document.querySelector("[data-live]")) return;
  const own = new EventSource(location.search || "?");
  source = own;
  own.addEventListener("page", onPage);
  own.addEventListener("ended", () => location.replace(location.search || "?"));
  own.addEventListener("open", () => showOffline(false));
  own.addEventListener("error", () => {
    offlineTimer ??= setTimeout(() => showOffline(true), OFFLINE_AFTER_MS);
    // After an answer that is no stream, such as the 502 of a proxy, the browser gives up.
    if (own.readyState === EventSource.CLOSED) setTimeout(() => source === own && follow(), ASK_AGAIN_MS);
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

function openDialog() {
  const dialog = document.querySelector("dialog");
  if (!dialog) return;
  dialog.removeAttribute("open");
  dialog.showModal();
  dialog.addEventListener("cancel", () => document.getElementById("close")?.click());
}

// Loading the page again must not say that something was done again.
function forgetDone() {
  const address = new URL(location.href);
  if (!address.searchParams.has("done")) return;
  address.searchParams.delete("done");
  address.searchParams.delete("count");
  history.replaceState(null, "", address);
}

if (!document.cookie.includes("swim-zone=")) remember("swim-zone", OWN_ZONE);
document.addEventListener("click", onClick);
document.addEventListener("formdata", /** @type {EventListener} */ (dropEmptyFields), true);
document.addEventListener("visibilitychange", follow);
openDialog();
forgetDone();
follow();
