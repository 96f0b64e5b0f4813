# The bar at the top of the site.
- name: Manual
  href: ../
- name: .NET API
  href: ../../artifacts/work/api/
