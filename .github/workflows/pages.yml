name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# An older site mustn't overtake a newer one.
concurrency: pages

jobs:
  # Until the owner turns Pages on, and in most forks, the other jobs are skipped.
  settings:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      pages: read
    outputs:
      enabled: ${{ steps.pages.outputs.enabled }}
    steps:
      - id: pages
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if [ "$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .build_type)" = workflow ]; then
            echo "enabled=true" >>"$GITHUB_OUTPUT"
          else
            echo "::notice::Nothing was published. Under Settings > Pages, check that the source is GitHub Actions."
          fi

  export:
    needs: settings
    if: needs.settings.outputs.enabled == 'true'
    runs-on: ubuntu-24.04
    container: swift:6.3-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: Tests/Scripts/install-missing libncurses-dev python3
      - run: >-
          swift run -c release --disable-default-traits netsplit
          export --course site --project-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: Tests/Scripts/site-links site
      - run: chmod -R a+rX site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site

  publish:
    needs: export
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
