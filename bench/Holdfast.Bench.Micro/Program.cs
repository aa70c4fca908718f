Holdfast.Bench.Micro.CountedRounds.Run();
