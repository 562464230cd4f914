# Read by docs/site/build, in a directory with a copy of docs/ and of the changelog. Every page outside
# internals/ is in the navigation.
site_name: Kho manual
use_directory_urls: false # so that links work without a server
plugins: []
hooks: [hooks.py]
theme:
  name: material
  custom_dir: theme
  font: false
  features: [navigation.sections]
  static_templates: [search.html]
extra_css: [assets/site.css]
extra: {generator: false}

nav:
  - Home: README.md
  - Get started:
      - quickstart.md
      - key-value.md
      - share-a-dataset.md
      - concepts/how-it-works.md
      - concepts/access.md
      - concepts/security.md
      - concepts/glossary.md
  - For clerks:
      - sharing/clerks.md
      - data/import-export.md
      - data/databases.md
      - sharing/person-request.md
  - For stewards:
      - sharing/stewards.md
      - sharing/groups.md
      - sharing/reports.md
      - sharing/disclosure-log.md
      - sharing/open-data.md
  - For integrators:
      - clients/http.md
      - clients/libraries.md
      - clients/dotnet.md
      - clients/gateways.md
      - data/query.md
      - data/change-feed.md
  - For administrators:
      - operating/requirements.md
      - operating/install.md
      - operating/containers.md
      - operating/encryption.md
      - operating/certificates.md
      - operating/members.md
      - operating/monitor.md
      - operating/backup.md
      - operating/undo.md
      - operating/disaster-recovery.md
      - operating/troubleshooting.md
      - operating/upgrade.md
      - CHANGELOG.md
      - operating/load-test.md
  - Reference:
      - reference/command-line.md
      - reference/commands.md
      - reference/errors.md
      - reference/configuration.md
      - reference/catalogue-files.md
      - reference/file-rules.md
      - reference/access-and-queries.md
      - reference/sharing.md
      - reference/disclosure-log.md
      - reference/http-api.md
      - reference/health-and-metrics.md
      - reference/storage.md
      - reference/by-hand.md
      - reference/recovery-by-hand.md
      - reference/sign-on-by-hand.md
      - reference/limits.md
      - reference/performance.md
  - Tiếng Việt:
      - vi/README.md
      - vi/quickstart.md
      - vi/share-a-dataset.md
      - vi/clerks.md
      - vi/import-export.md
      - vi/person-request.md
      - vi/stewards.md
      - vi/install.md
      - vi/backup.md
      - vi/undo.md
      - vi/disaster-recovery.md
      - vi/troubleshooting.md
      - vi/upgrade.md
      - vi/commands.md
      - vi/errors.md
