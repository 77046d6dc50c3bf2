# Services with several handlers.
prepare: |
  demo() { rabbitmq --messages-from "python shop_demo.py $1" "${@:2}"; }
cases:
  event-types:
    why: Of three types of event in one queue, only the first has a duplicate check.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'event_types.py:32', also: [total-repeated]}
    run: BUG=1 demo 'events 3' -- python event_types.py
  event-types-fixed:
    why: Each type has its duplicate check in its transaction.
    truth: {verdict: SAFE}
    run: demo 'events 14' -- python event_types.py
  deletion-in-two-commits:
    why: A crash between the two commits of a deletion leaves the search entry. Only a product that was created can be deleted.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'products.py:29'}
    run: BUG=1 demo 'products 3' --fail-fast -- python products.py
  update-revives-a-deleted-product:
    why: A deletion removes the row, so a message that it has overtaken stores the product again.
    truth: {verdict: NOT SAFE, hazard: order, cause: out-of-order, line: 'versions.py:26'}
    run: BUG=1 demo 'products 3' --only 'before message' -- python versions.py
  update-revives-a-deleted-product-fixed:
    why: Each message stores its stage, and leaves a later stage alone.
    truth: {verdict: SAFE, conditions: [broker]}
    run: demo 'products 14' -- python versions.py
  views-counted-twice:
    why: A redelivery counts a view again. The survey of the messages is the first to use Redis.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'views.py:19'}
    run: demo 'products 3' --only 'before the ack' -- python views.py
  second-queue-gets-no-message:
    why: The defect is in the handler of deletions, but the test feeds only the queue of new products.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'products.py:29'}
    run: BUG=1 rabbitmq --queue created --message '{"id":"product-{n}","price":100}' --exclude updated -- python products.py
  second-group-has-nothing-to-do:
    why: Two groups read one topic. The second books a refund again, but all messages are payments.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'idle_group.py:33'}
    run: kafka --messages-from 'python idle_group.py demo' -- python idle_group.py
  life-cycle-leaves-nothing:
    why: The same deletion, as the end of a life cycle.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'products.py:29'}
    run: |
      cat >mqlab.yaml <<'END'
      tests:
        products:
          queue: created
          message: '{"id": "product-{n}", "price": 100, "at": "{now}"}'
          next: [{queue: deleted, message: '{"id": "product-{n}"}'}]
          exclude: [updated]
          command: [python, products.py]
      END
      BUG=1 rabbitmq --fail-fast
