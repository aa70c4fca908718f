using Holdfast.Disk;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Control.QuorumRecovery;
using Holdfast.Wire.Control;

namespace Holdfast.Server;

/// <summary>Shows what is left of a cluster that lost a majority of its nodes, and has it go on with that.</summary>
public static class RecoverProgram
{
    /// <summary>Gives the exit status: 0 done, 1 refused or failed.</summary>
    public static int Run(RecoverOptions options, TextWriter output, TextWriter error)
    {
        var disks = new List<RealDisk>();
        try
        {
            // All stay locked to the end, so no node starts meanwhile.
            Survivor[] here = [.. options.Data.Select(directory => Read(directory, disks))];
            if (options.Save is { } path)
            {
                PrivateFiles.WriteAllBytes(path, SurvivingNodes.Encode(here[0]));
                output.WriteLine(
                    $"saved node {here[0].Self.Id}'s recovery report to {path}: copy it to the machines of the other surviving nodes, "
                    + $"and don't start this node until the recovery is complete");
                return 0;
            }

            Survivor[] elsewhere = [.. options.Reports.Select(ReadReport)];
            QuorumRecoveryPlan plan = QuorumRecoveryPlan.Of([.. elsewhere, .. here.Where(survivor => !IsReported(survivor, elsewhere))], options.Lost);
            RecoverText.Describe(plan, output);
            if (plan.Refusal is { } refusal)
            {
                return options is { Yes: false, Lost.Count: 0 } ? Say(output, $"nothing was changed; {refusal}", 0) : Fail(error, $"{refusal}; nothing was changed");
            }

            if (options.Yes)
            {
                disks.ForEach(plan.Apply);
            }

            uint[] others = [.. elsewhere.Select(survivor => survivor.Self.Id).Except(here.Select(survivor => survivor.Self.Id))];
            RecoverText.SayWhatNext(options.Yes, others, output);
            return 0;
        }
        catch (Exception failure) when (failure is NodeStoppedException or IOException or UnauthorizedAccessException)
        {
            return Fail(error, failure.Message);
        }
        finally
        {
            disks.ForEach(disk => disk.Dispose());
        }
    }

    private static Survivor Read(string directory, List<RealDisk> disks)
    {
        if (!Directory.Exists(directory))
        {
            throw new DirectoryNotFoundException($"the directory {directory} does not exist");
        }

        try
        {
            disks.Add(new RealDisk(directory));
            return SurvivingNodes.Read(disks[^1]);
        }
        catch (DiskException locked) when (locked.Fault == DiskFault.Locked)
        {
            throw new IOException($"{locked.Message}; stop the node first", locked);
        }
        catch (NodeStoppedException unusable)
        {
            throw new IOException($"{directory} can't be used: {unusable.Message}", unusable);
        }
    }

    private static Survivor ReadReport(string path) =>
        SurvivingNodes.Decode(File.ReadAllBytes(path))
            ?? throw new IOException($"{path} is not a complete report from 'recover --save': copy it again");

    /// <summary>Whether a directory here was reported too. All machines must make their plan of the same reports, so that one counts.</summary>
    private static bool IsReported(Survivor here, Survivor[] reports) => reports.FirstOrDefault(report => report.Self.Equals(here.Self)) is { } report
        && (report.Start == here.Start
            ? true
            : throw new IOException(
                $"node {here.Self.Id} was started after its report was saved: stop all nodes and save all reports again"));

    private static int Say(TextWriter output, string line, int status)
    {
        output.WriteLine(line);
        return status;
    }

    private static int Fail(TextWriter error, string message) => Say(error, $"holdfast recover: {message}", 1);
}
