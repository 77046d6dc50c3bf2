# Defects that an earlier or a later fault in the same world could hide. Only an error brings them out, so they come late
# in a test, when the chains have begun.
prepare: |
  orders() { rabbitmq --queue orders --message "$ORDER" "$@"; }
cases:
  retry-moves-deadline:
    why: After an error, the retry stores a deadline that is half an hour early. A chain skips more time than that.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'deadline.py:15'}
    run: BUG=1 orders -- python deadline.py
  retry-moves-deadline-fixed:
    why: The retry stores the same deadline.
    truth: {verdict: SAFE}
    run: orders -- python deadline.py
  first-error-is-forgiven:
    why: An instance drops the order that meets its first error, and retries only from the second on.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'first_error.py:16'}
    run: orders -- python first_error.py
  start-books-last-failure:
    why: Each start books the order of the latest error again, from an ignored file. The next error would replace that file.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retried, line: 'last_failure.py:15'}
    run: orders --ignore last-failure -- python last_failure.py
  retry-doubles-capped-points:
    why: A retry gives twice the points. From the fifth order on, the cap hides that, while the count in the same row goes on.
    truth: {verdict: NOT SAFE, hazard: errors, cause: total-repeated, line: 'capped_points.py:16'}
    run: orders -- python capped_points.py
