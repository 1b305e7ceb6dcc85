/// Returns a setting conflict for each quorum that's larger than the number of replicas.
package func oversizedQuorums(n: Int, w: Int, r: Int) -> [String] {
  [("W", w), ("R", r)].filter { $1 > n }.map { name, _ in
    "\(name) can't be more than N, so raise N or lower \(name) first"
  }
}
