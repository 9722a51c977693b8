# This repository's nightly run, for workflows/nightly.yml. At the top of the repository, this file would also configure
# `npm start`. The defaults cover every workload and fault of the built-in cluster.
budget: 2h
corpus: ../test/corpus
