# CGO_ENABLED=0 go build -o compose/mqlab/mqlab ./cmd/mqlab && docker build -t mqlab compose/mqlab
# docker run --rm --network host mqlab run kafka/consumer-crash --broker kafka://127.0.0.1:9092
FROM scratch
COPY mqlab /mqlab
# SQLite and the run folders need a writable folder.
WORKDIR /tmp
ENV HOME=/tmp
ENTRYPOINT ["/mqlab"]
