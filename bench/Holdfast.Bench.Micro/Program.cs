using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Holdfast.Bench.Micro;

if (args.Contains("--counted"))
{
    CountedRounds.Run();
    return;
}

if (args.Contains("--processor"))
{
    ProcessorTime.Print();
    return;
}

// In this process: the walls between the rooms and the locked packages leave no way to the projects that would be made otherwise.
bool quick = args.Contains("--quick");
Job job = (quick ? Job.ShortRun : Job.Default).WithToolchain(InProcessEmitToolchain.Instance);
IConfig config = DefaultConfig.Instance.AddJob(job).AddDiagnoser(MemoryDiagnoser.Default);
string[] filter = args.Any(argument => argument is "--filter" or "-f" or "--list") ? [] : ["--filter", "*"];
BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run([.. args.Where(argument => argument != "--quick"), .. filter], config);
