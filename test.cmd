@echo off
rem Builds and runs the tests for all platforms. The other tests, and the options of test.sh, need Linux.
if not "%~1"=="" (
  echo test.cmd: options need Linux; without them, the tests for all platforms run 1>&2
  exit /b 2
)

dotnet test "%~dp0tests\Portable.slnf" -c Release -p:RunAnalyzers=false --settings "%~dp0tests\Portable.runsettings"
exit /b %errorlevel%
