// Searches SEARCH_INDEX as the reader types. A text matches if each word of the query starts a word in it.
(() => {
  "use strict";

  const MAX_RESULTS = 30;
  /** How many characters an excerpt shows before and after its first match. */
  const BEFORE = 60;
  const AFTER = 140;

  const input = document.querySelector(".search input");

  function wordsOf(query) {
    return query.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  }

  function patternOf(words) {
    return new RegExp(`(?<![\\p{L}\\p{N}])(${words.join("|")})`, "giu");
  }

  /** Returns how well an entry matches, or 0 if it doesn't. Titles count most, and then whole phrases. */
  function scoreOf(entry, patterns, phrase) {
    let score = 0;
    for (const pattern of patterns) {
      const isInTitle = entry.title.search(pattern) >= 0;
      const count = entry.text.match(pattern)?.length ?? 0;
      if (!isInTitle && count === 0) return 0;
      score += (isInTitle ? 10 : 0) + Math.min(count, 3);
    }
    if (wordsOf(entry.title).join(" ") === phrase) score += 20;
    if (entry.text.toLowerCase().includes(phrase)) score += 5;
    const isWholePage = !entry.path.includes("#");
    return isWholePage ? score + 12 : score;
  }

  function excerptOf(text, pattern) {
    const match = Math.max(0, text.search(pattern));
    const start = match > BEFORE ? text.lastIndexOf(" ", match - BEFORE) + 1 : 0;
    const end = text.indexOf(" ", match + AFTER);
    return (start > 0 ? "…" : "") + (end < 0 ? text.slice(start) : `${text.slice(start, end)}…`);
  }

  /** Returns a span with the text, in which anything that matches the pattern is marked. */
  function makeSpan(className, text, pattern) {
    const span = Object.assign(document.createElement("span"), { className });
    (pattern ? text.split(pattern) : [text]).forEach((textContent, index) => {
      span.append(index % 2 ? Object.assign(document.createElement("mark"), { textContent }) : textContent);
    });
    return span;
  }

  function makeResult(entry, pattern) {
    const link = Object.assign(document.createElement("a"), { href: entry.path });
    link.append(
      makeSpan("name", entry.title, pattern),
      makeSpan("aside", entry.context),
      makeSpan("summary", excerptOf(entry.text, pattern), pattern),
    );
    const item = document.createElement("li");
    item.append(link);
    return item;
  }

  function describe(count) {
    if (count === 0) return "Nothing matches. Try fewer words, or another term.";
    if (count > MAX_RESULTS) return `The best ${MAX_RESULTS} of ${count} results`;
    return count === 1 ? "1 result" : `${count} results`;
  }

  function search() {
    const words = wordsOf(input.value);
    const patterns = words.map((word) => patternOf([word]));
    const matches = (words.length > 0 ? SEARCH_INDEX : [])
      .map((entry) => ({ entry, score: scoreOf(entry, patterns, words.join(" ")) }))
      .filter((match) => match.score > 0)
      .sort((a, b) => b.score - a.score);
    const results = matches.slice(0, MAX_RESULTS).map((match) => makeResult(match.entry, patternOf(words)));
    document.getElementById("results").replaceChildren(...results);
    document.getElementById("result-count").textContent = words.length > 0 ? describe(matches.length) : "";
  }

  input.value = new URLSearchParams(location.search).get("q") ?? "";
  input.addEventListener("input", search);
  // Keep the query in the address, so that going back from a result returns to the list.
  input.addEventListener("change", () => {
    history.replaceState(null, "", `?${new URLSearchParams({ q: input.value })}`);
  });
  input.form.addEventListener("submit", (event) => event.preventDefault());
  search();
})();
