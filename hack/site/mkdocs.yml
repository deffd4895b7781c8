# Zensical's configuration. stage.py copies the pages and appends the navigation.
site_name: ZooKeeper Operator
docs_dir: pages
use_directory_urls: false
extra_css:
  - assets/style.css
theme:
  font: false
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
validation:
  invalid_links: true
  invalid_link_anchors: true
markdown_extensions:
  - attr_list
  - tables
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
