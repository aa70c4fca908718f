// Each test runs processes of its own and often waits for them. More than two at a time would make timeouts likely on a small machine.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
[assembly: TestCollectionOrderer("Holdfast.EndToEnd.Harness.LongestFirst", "Holdfast.EndToEnd")]
