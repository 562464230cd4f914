// Searches `sections`, which hooks.py writes, with lunr. Case and tone marks are ignored.
"use strict";

const RESULTS_MAX = 30;
const RESULTS_OF_ONE_PAGE_MAX = 3;
const EXCERPT_CHARACTERS = 240;

const fold = (text) => text.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "").replace(/đ/g, "d");
const words = (text) => fold(text).match(/[a-z0-9]+/g) ?? [];
const stem = (word) => lunr.stemmer(new lunr.Token(word)).toString();
const phrase = (text) => ` ${words(text).join(" ")} `;
const languageOf = (section) => (section.url.startsWith("vi/") ? "vi" : "en");

/** The stems to look for. Some English stop words are Vietnamese syllables ("do", "so"): `weight` still sees those. */
function termsOf(query) {
  const telling = words(query).filter((word) => lunr.stopWordFilter(word));
  return [...new Set((telling.length ? telling : words(query)).map(stem))];
}

/** Prefers adjacent words, since a Vietnamese word has several syllables; then guides, and the reader's language. */
function weight(section, query, language) {
  const title = phrase(section.title);
  const text = title + phrase(section.text);
  const asked = words(query);
  let factor = 1 + asked.slice(1).filter((word, index) => text.includes(` ${asked[index]} ${word} `)).length;
  if (title.includes(phrase(query))) factor *= title === phrase(query) ? 3 : 1.5;
  if (!/^reference\/|^vi\/(commands|errors)/.test(section.url)) factor *= 2;
  return languageOf(section) === language ? factor * 2 : factor;
}

/** The matching sections, the best one first. */
function search(query, language) {
  const terms = termsOf(query);
  if (!terms.length) return [];
  const index = lunr(function () {
    this.pipeline.remove(lunr.stopWordFilter);
    this.searchPipeline.reset();
    this.field("title", { boost: 4 });
    this.field("page", { boost: 2 });
    this.field("text");
    sections.forEach(({ title, page, text }, id) =>
      this.add({ id, title: words(title), page: words(page), text: words(text) }),
    );
  });
  const matches = index.query((clauses) => {
    for (const term of terms) {
      // An unknown word may be the beginning of a known one. A number must match, or each error would be found.
      const presence = /^\d{4}$/.test(term) ? lunr.Query.presence.REQUIRED : lunr.Query.presence.OPTIONAL;
      clauses.term(term in index.invertedIndex ? term : `${term}*`, { presence });
    }
  });
  const counts = {};
  return matches
    .map(({ ref, score, matchData }) => {
      const matched = Math.min(Object.keys(matchData.metadata).length, terms.length);
      return { ...sections[ref], score: score * matched ** 2 * weight(sections[ref], query, language) };
    })
    .sort((one, other) => other.score - one.score)
    .filter(({ page }) => (counts[page] = (counts[page] ?? 0) + 1) <= RESULTS_OF_ONE_PAGE_MAX)
    .slice(0, RESULTS_MAX);
}

function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** The text around the first match, as nodes in which the matches are marked. */
function excerpt(text, query) {
  const terms = termsOf(query);
  const places = [fold(query), ...terms].map((term) => fold(text).indexOf(term));
  const start = text.lastIndexOf(" ", (places.find((place) => place >= 0) ?? 0) - EXCERPT_CHARACTERS / 4) + 1;
  const end = text.indexOf(" ", start + EXCERPT_CHARACTERS);
  const shown = (start ? "… " : "") + (end < 0 ? text.slice(start) : `${text.slice(start, end)} …`);
  const marked = (part) => (terms.includes(stem(fold(part))) ? element("mark", {}, part) : part);
  return shown.split(/([\p{L}\p{N}]+)/u).map(marked);
}

function show(query, language) {
  const form = document.querySelector("form[role=search]");
  form.elements.q.value = query;
  form.elements.lang.value = language;
  const found = search(query, language);
  const [some, none] = language === "vi" ? ["Kết quả cho", "Không tìm thấy"] : ["Results for", "Nothing found for"];
  document.title = `${found.length ? some : none} “${query}”`;
  Object.assign(document.getElementById("found"), { textContent: document.title, lang: language });
  for (const section of found) {
    const title = section.url.includes("#") ? `${section.page} › ${section.title}` : section.title;
    const heading = element("h2", {}, element("a", { href: section.url }, title));
    const text = element("p", {}, ...excerpt(section.text, query));
    document.getElementById("results").append(element("section", { lang: languageOf(section) }, heading, text));
  }
}

const parameters = new URLSearchParams(location.search);
show(parameters.get("q") ?? "", parameters.get("lang") === "vi" ? "vi" : "en");
