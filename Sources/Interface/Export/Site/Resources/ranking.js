// Ranks the passages in SEARCH_INDEX. It follows TextIndex.swift and its neighbors, which explain the method.
function makeRanker(index) {
  "use strict";

  const ALPHABET = [..."abcdefghijklmnopqrstuvwxyz"];

  const { tuning, documents } = index;
  const stopWords = new Set(index.stopWords);
  const stemsByWord = new Map();
  const unique = (items) => [...new Set(items)];
  const wordsOf = (text) => text.match(/[\p{Alphabetic}0-9]+/gu) ?? [];
  const stemsOf = (text) => wordsOf(text).map(stemOf).filter(Boolean);
  const pairsOf = (stems) => stems.slice(1).map((stem, position) => `${stems[position]} ${stem}`);
  const completionsOf = (word) => index.vocabulary.filter((other) => other.startsWith(word.toLowerCase()));

  /** Returns null for a stop word. */
  function stemOf(word) {
    if (stemsByWord.has(word)) return stemsByWord.get(word);
    let stem = word.toLowerCase();
    if (stopWords.has(stem)) return null;
    for (const rules of index.rounds) {
      const rule = rules.find(([suffix]) => stem.endsWith(suffix));
      const shorter = rule ? stem.slice(0, -rule[0].length) + rule[1] : stem;
      if (shorter.length >= index.minStemLength) stem = shorter;
    }
    stemsByWord.set(word, stem);
    return stem;
  }

  const knownStems = new Set(index.vocabulary.map(stemOf));
  const names = documents.map((entry) => unique(entry.names.map((name) => stemsOf(name).join(" "))).filter(Boolean));
  const topics = documents
    .flatMap((entry) => entry.names.slice(0, 1))
    .map((name) => {
      const isProper = wordsOf(name).length === 1 && /^\p{Uppercase}/u.test(name);
      return { stems: stemsOf(name), weight: isProper ? tuning.properNameWeight : tuning.nameWeight };
    });
  /** For each stem and each pair of stems, how often each document has it. */
  const postings = new Map();
  const lengths = documents.map((entry, position) => {
    const stems = stemsOf(`${entry.labels} ${entry.text}`);
    for (const term of [...stems, ...pairsOf(stems)]) {
      const counts = postings.get(term) ?? new Map();
      postings.set(term, counts.set(position, (counts.get(position) ?? 0) + 1));
    }
    return stems.length;
  });
  const averageLength = lengths.reduce((sum, length) => sum + length, 0) / lengths.length;
  const frequencyOf = (term) => postings.get(term)?.size ?? 0;

  function respellingsOf(word) {
    if (!/^[a-z]{4,24}$/.test(word)) return [];
    return [...word].flatMap((last, position) => {
      const head = word.slice(0, position + 1);
      const tail = word.slice(position + 1);
      const rest = tail.slice(1);
      const swapped = head.slice(0, -1) + tail.slice(0, 1) + last + rest;
      if (word.length === 4) return [swapped];
      const others = ALPHABET.flatMap((letter) => [head + letter + tail, head + letter + rest]);
      return [swapped, head + rest, ...others];
    });
  }

  /** Returns the most common word that an unknown one could be a typo for, if there is one. */
  function correctionOf(word) {
    const respellings = new Set(respellingsOf(word.toLowerCase()));
    if (index.stopWords.some((other) => respellings.has(other))) return undefined;
    return index.vocabulary
      .filter((other) => respellings.has(other) && frequencyOf(stemOf(other)) > 0)
      .sort((a, b) => frequencyOf(stemOf(b)) - frequencyOf(stemOf(a)))[0];
  }

  function stemOfTyped(word) {
    const stem = stemOf(word);
    if (!stem || knownStems.has(stem)) return stem;
    const completions = completionsOf(word);
    if (completions.length === 0) return stemOf(correctionOf(word) ?? word);
    const candidates = completions.map(stemOf).filter(Boolean);
    return candidates.sort((a, b) => frequencyOf(b) - frequencyOf(a))[0] ?? stem;
  }

  function weightedTermsOf(stems) {
    const phrase = ` ${stems.join(" ")} `;
    const implied = names
      .filter(([, ...aliases]) => aliases.some((alias) => phrase.includes(` ${alias} `)))
      .flatMap(([standard]) => standard.split(" "))
      .filter((stem) => !stems.includes(stem));
    const mentioned = topics.filter((topic) => phrase.includes(` ${topic.stems.join(" ")} `));
    const weightOf = (stem) =>
      Math.max(1, ...mentioned.filter((topic) => topic.stems.includes(stem)).map((topic) => topic.weight));
    return [
      ...unique(stems).map((term) => [term, weightOf(term)]),
      ...unique(pairsOf(stems)).map((term) => [term, tuning.pairWeight]),
      ...unique(implied).map((term) => [term, tuning.aliasWeight]),
    ];
  }

  const topicOf = (question) => wordsOf(question).map(stemOfTyped).filter(Boolean);

  /** Returns the position of the passage that's named by each side of "X vs Y". */
  function definitionsComparedIn(topic) {
    const separator = /\bdiffer/.test(topic) ? /\b(?:vs|versus|and)\b/ : /\b(?:vs|versus)\b/;
    const sides = topic.split(separator).filter((side) => wordsOf(side).length > 0);
    if (sides.length !== 2) return [];
    const [left, right] = sides.map(topicOf);
    if (left.length === 0 || right.length === 0) return [];
    const positionOf = (stems) => names.findIndex((own) => own.includes(stems.join(" ")));
    return [
      right.map((_, count) => [...left, ...right.slice(count + 1)]),
      left.map((_, count) => [...left.slice(0, -count - 1), ...right]),
    ].flatMap((candidates) => candidates.map(positionOf).find((position) => position >= 0) ?? []);
  }

  /** Returns the positions of the passages that match any of a question, best first. */
  function rank(question) {
    const topic = index.fillers.reduce((text, filler) => text.replaceAll(filler, " "), question.trim().toLowerCase());
    const stems = topicOf(topic);
    const scores = documents.map(() => 0);
    const coverage = [...scores];
    for (const [term, weight] of weightedTermsOf(stems)) {
      const rarity = Math.log((documents.length + 1) / (frequencyOf(term) + 0.5));
      for (const [position, count] of postings.get(term) ?? []) {
        const length = 1 - tuning.lengthPenalty + tuning.lengthPenalty * (lengths[position] / averageLength);
        scores[position] += (weight * rarity * count) / (count + tuning.saturation * length);
        if (!term.includes(" ")) coverage[position] += weight * rarity;
      }
    }
    const isHowTo =
      index.howToOpenings.some((opening) => topic.startsWith(opening)) ||
      index.productWords.some((word) => topic.includes(word));
    const weights = isHowTo ? index.howToWeights : index.weights;
    const positions = [...documents.keys()];
    const matches = positions.filter((position) => scores[position] > 0);
    for (const match of matches) scores[match] *= weights[match] * Math.sqrt(coverage[match]);
    const named = positions.filter((position) => names[position].includes(stems.join(" ")));
    matches.sort((a, b) => scores[b] - scores[a]);
    const ranking = unique([...definitionsComparedIn(topic), ...named, ...matches]);
    const bestSummary = ranking.find((position) => index.isSummary[position]);
    return ranking.filter((position) => position === bestSummary || !index.isSummary[position]);
  }

  function unknownWordsOf(question) {
    return unique(wordsOf(question)).filter(
      (word) => stemOf(word) && !knownStems.has(stemOf(word)) && completionsOf(word).length === 0,
    );
  }

  return { correctionOf, rank, stemOf, topicOf, unknownWordsOf, wordsOf };
}
