namespace Holdfast.Disk.Tests;

public sealed class ExclusiveMoveTests : IDisposable
{
    private const int Racers = 4;
    private const int Rounds = 500;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Only_one_of_several_concurrent_moves_succeeds_and_its_file_stays()
    {
        Directory.CreateDirectory(_directory.Path);
        using var start = new Barrier(Racers);
        bool[][] won = await Task.WhenAll(Enumerable.Range(0, Racers).Select(racer => Task.Factory.StartNew(
            () => Enumerable.Range(0, Rounds).Select(round => TryMove(racer, round, start)).ToArray(),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default)));

        for (int round = 0; round < Rounds; round++)
        {
            int winner = Assert.Single(Enumerable.Range(0, Racers), racer => won[racer][round]);
            Assert.Equal($"{winner}", await File.ReadAllTextAsync(Path.Combine(_directory.Path, $"{round}")));
            Assert.False(File.Exists(Path.Combine(_directory.Path, $"{round}.{winner}")));
        }
    }

    private bool TryMove(int racer, int round, Barrier start)
    {
        string target = Path.Combine(_directory.Path, $"{round}");
        File.WriteAllText($"{target}.{racer}", $"{racer}");
        start.SignalAndWait();
        try
        {
            ExclusiveMove.Run($"{target}.{racer}", target);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
