package kafka

// NotServed lists the Kafka requests that the simulated broker does not support. The
// ApiVersions response omits them, so clients do not send them. Sending such a request
// anyway may close the connection.
func NotServed() []string {
	// Delegation tokens, Kafka Streams, and requests between brokers and controllers. Metadata replaces
	// DescribeTopicPartitions.
	return []string{
		"LeaderAndISR", "StopReplica", "UpdateMetadata", "ControlledShutdown", "CreateDelegationToken", "RenewDelegationToken",
		"ExpireDelegationToken", "DescribeDelegationToken", "Vote", "BeginQuorumEpoch", "EndQuorumEpoch", "DescribeQuorum",
		"AlterPartition", "Envelope", "FetchSnapshot", "BrokerRegistration", "BrokerHeartbeat", "UnregisterBroker",
		"AllocateProducerIDs", "ControllerRegistration", "AssignReplicasToDirs", "DescribeTopicPartitions",
		"AddRaftVoter", "RemoveRaftVoter", "UpdateRaftVoter",
		"InitializeShareGroupState", "ReadShareGroupState", "WriteShareGroupState", "DeleteShareGroupState",
		"ReadShareGroupStateSummary", "StreamsGroupHeartbeat", "StreamsGroupDescribe", "StreamsGroupTopologyDescriptionUpdate",
		"UnregisterController",
	}
}
