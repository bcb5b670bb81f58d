project('tool', 'c')

cc = meson.get_compiler('c')
config = configuration_data()
config.set('HAVE_STRDUP', cc.has_function('strdup'))
config.set('HAVE_FORK', cc.has_function('fork'))
config.set('HAVE_POPEN', cc.has_function('popen', prefix: '#include <stdio.h>'))
config.set('HAVE_NATIVE_LIBRARY', cc.find_library('resolv', required: false).found())
config.set('LONG_BYTES', cc.run('int main(void) { return sizeof(long); }').returncode())
configure_file(output: 'config.h', configuration: config)

generate = executable('generate', 'generate.c')
words = custom_target(
  'words',
  input: 'words.txt',
  output: 'words.h',
  command: [generate, '@INPUT@', '@OUTPUT@'],
)
twice = library('twice', 'twice.c')
executable('tool', 'tool.c', words, link_with: twice, dependencies: dependency('zlib'))
